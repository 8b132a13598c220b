// Lists of runs by fields of their input.

import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { flowRig } from "../../tests/rigs/flows.ts";
import { Stepper } from "../../tests/rigs/stepper.ts";
import { MapStores } from "../host/store/map_store.ts";
import { storeLimits } from "../host/store/rules.ts";
import { defineWorkflow } from "./define.ts";

const weekMs = 7 * 24 * 3_600_000;

const input = z.object({ user: z.string(), team: z.string().default("none") });

Deno.test("a run is listed by its latest input, until it drops its values", () => {
  const run = flowRig(function* (flow, { user }) {
    yield* flow.signal("yes");
    return user === "ann" ? yield* flow.restart({ user: "bob" }) : null;
  }, { input, index: ({ user, team }) => ({ user, team }) });
  const counts = () => ["ann", "bob"].map((user) => run.agent.count({ where: { user } }));
  assertEquals(counts(), [0, 0]);
  assertThrows(() => run.agent.count({ where: { usr: "ann" } }), TypeError, "one of user, team");
  run.request("start", { input: { user: "ann" } });
  assertEquals(run.agent.list().entities, [
    { key: "k", index: { status: "running", startedAt: 1e12, user: "ann", team: "none" } },
  ]);
  run.request("yes");
  assertEquals(counts(), [0, 1]);
  run.request("yes");
  run.advance(weekMs - 1);
  assertEquals(counts(), [0, 1]);
  run.advance(1);
  assertEquals(counts(), [0, 0]);
  assertEquals(run.agent.list().entities[0]?.index, { status: "done", startedAt: 1e12 });
});

Deno.test("a start is refused if index gives what no list can hold", () => {
  const indexes = [
    [() => ({ status: "open" }), "every run has the field status"],
    [() => ({ user: {} }), "user is of type object"],
    [() => Promise.resolve({}), "found no object"],
  ] as const;
  for (const [index, expected] of indexes) {
    const run = flowRig((flow) => flow.signal("yes"), { index });
    assertThrows(() => run.request("start", { input: 1 }), TypeError, expected);
  }
});

const workflowWith = (parts: object) =>
  defineWorkflow({
    type: "flow",
    input,
    output: z.null(),
    // Its history is long enough for a projection.
    *run(flow) {
      yield* flow.all(Array.from({ length: 100 }, () => flow.sleep(1)));
      return null;
    },
    ...parts,
  });

Deno.test("a deploy that adds or changes index reaches the runs that have ended before", () => {
  const limits = { ...storeLimits, entities: 1 };
  const agent = new Stepper(workflowWith({}), {}, { stores: new MapStores(), limits });
  let number = 0;
  const ask = (message) => agent.request("ann", ++number, message)[0];
  for (const user of ["ann", "bob"]) ask({ type: "start", key: user, input: { user } });
  agent.advance(10);
  function found(where: object, parts: object) {
    agent.checkpoint();
    agent.restart(workflowWith(parts));
    const list = () => ask({ type: "ovid.list", where, ask: { type: "status" } });
    const early = list();
    agent.advance(1000);
    const late = list();
    if (early.code !== "indexing") assertEquals(early.items, late.items);
    return late.why ?? JSON.parse(JSON.stringify(late.items)).map(({ key }) => key).join();
  }
  assertEquals(found({ user: "ann" }, { index: ({ user }) => ({ user }) }), "ann");
  const index = ({ user }) => ({ user: user.toUpperCase() });
  assertEquals(found({ user: "BOB" }, { index }), "bob");
  assertMatch(found({ user: "BOB" }, {}), /no field "user"/);
});
