import { assert, assertEquals, assertThrows } from "@std/assert";
import { counter } from "../machine/counter.ts";
import type { Sessions } from "../machine/sessions.ts";
import { checkpointIfDue, copyCheckpoint, executeOnce } from "./execute.ts";
import { checkpointLength, type GroupEntry } from "./protocol.ts";
import { groupRules } from "./rules.ts";
import type { GroupStep } from "./step.ts";
import { countEntry, newSupply, partOfCheckpoint, type TransferSupply } from "./supply.ts";

Deno.test("executeOnce() executes each request once, in whatever order the log has them", () => {
  const application = { state: { total: 0 }, sessions: new Map() as Sessions };
  let number = 0;
  const execute = (request: number, command: GroupEntry["command"], session = 1) => {
    const entry = { client: "c", session, request, command };
    const reconfigure = () => ({ kind: "epoch", epoch: 5 }) as const;
    const place = { machine: counter, rules: groupRules, epoch: 4, number: ++number, reconfigure };
    return executeOnce(application, entry, place);
  };
  const add = (amount: number) =>
    (
      { kind: "apply", operation: { kind: "add", amount } }
    ) as const;
  const total = (total: number) => ({ kind: "applied", result: { kind: "total", total } }) as const;
  assertEquals(execute(1, { kind: "open" }, 0), { kind: "opened", session: 1 });
  assertEquals([execute(2, add(2)), execute(2, add(2))], [total(2), total(2)]);
  assertEquals([execute(1, add(1)), execute(3, add(1), 7)], [undefined, { kind: "expired" }]);
  assertEquals(application.state.total, 2);
  const replicas: [] = [];
  assertEquals(execute(3, { kind: "reconfigure", epoch: 3, replicas })?.kind, "refused");
  assertEquals(execute(4, { kind: "reconfigure", epoch: 4, replicas })?.kind, "epoch");
  const error = assertThrows(
    () => execute(5, { kind: "apply", operation: "x".repeat(1000) }),
    TypeError,
  );
  assert(error.message.length < 300);
});

Deno.test("checkpointIfDue() makes a checkpoint after so many operations, or so many characters", () => {
  const made = (operations: number, length: number, more: Partial<TransferSupply> = {}) => {
    const supply = Object.assign(newSupply(), more);
    countEntry(supply, length);
    let notes = 0;
    const durable = { base: 0 };
    const step = {
      state: { supply, durable, audit: {}, versions: {} },
      ctx: { attrs: { checkpointOperations: 10 }, now: 0, note: () => notes++ },
      rules: groupRules,
      consensus: {
        name: "vr",
        position: () => operations,
        uncovered: () => operations,
        checkpointOf: () => ({ position: 0 }),
        checkpoint: () => durable.base = operations - 5,
      },
    };
    checkpointIfDue(step as unknown as GroupStep);
    return [durable.base, notes, supply.uncoveredLength === 0];
  };
  assertEquals([made(9, 1), made(10, 1)], [[0, 0, false], [5, 1, true]]);
  assertEquals([made(9, checkpointLength - 1), made(9, checkpointLength)], [[0, 0, false], [
    4,
    1,
    true,
  ]]);
  assertEquals(made(5, checkpointLength), [0, 0, true]);
  // Nothing that is still being encoded may change, unless no replica waits for it any more.
  const offering = newSupply();
  const application = Array.from({ length: 1000 }, () => 1);
  partOfCheckpoint(offering, { op: 3, application, size: 100 }, 0, undefined);
  const { offer } = offering;
  const readers = new Map([...["r1"]].map((agent) => [agent, { op: 3, askedAt: 0 }]));
  assertEquals(made(10, 1, { offer, readers } as Partial<TransferSupply>), [0, 0, false]);
  assertEquals(made(10, 1, { offer }), [5, 1, true]);
});

Deno.test("copyCheckpoint() copies a large checkpoint with pauses", () => {
  const application = new Map(Array.from({ length: 50_000 }, (_, key) => [key, { key }]));
  const state = { checkpointCopy: undefined, durable: { checkpoint: { application } } };
  const pauses = [...copyCheckpoint(Object(state))];
  assert(pauses.length > 1);
  const copy = Object(state.checkpointCopy);
  assert(copy !== application && copy.size === application.size);
});
