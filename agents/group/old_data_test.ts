// A replica whose data another machine wrote, or an older version of its own, refuses them: it must not answer as if
// there were none.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { encodeData, type Json } from "../../core/data/data.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { messageOf } from "../../core/error.ts";
import { agentId } from "../../core/id.ts";
import { rig } from "../../sim/rig/rig.ts";
import { makeHost } from "../../tests/rigs/hosts.ts";
import { type AnyMachine, defineMachine } from "../machine/machine.ts";
import { builtInMachines } from "../machines.ts";
import { makePaxosMember, makeVrReplica } from "../built_in_replicas.ts";
import { readApplication } from "./execute.ts";

/** A sum, whose operations and state have one field with this name. */
const sumOf = (field: string) =>
  defineMachine({
    name: "sum",
    doc: "Adds up.",
    operation: z.strictObject({ [field]: z.int() }),
    result: z.int(),
    initial: (): Record<string, number> => ({ [field]: 0 }),
    apply: (state, operation) => state[field] = (state[field] ?? NaN) + (operation[field] ?? NaN),
    isRead: () => false,
  });

const machinesWith = (sum: AnyMachine) => new Map([...builtInMachines, [sum.name, sum]]);
const attrsOf = (machine: string) => ({ replicas: ["r"], machine, bootstrap: true });

for (const make of [makeVrReplica, makePaxosMember]) {
  const { type } = make();

  /** The data of a replica that has executed an operation. */
  const write = (machine: string, operation: Json): DurableImage => {
    const machines = machinesWith(sumOf("amount"));
    const agent = rig(make({ machines }), { id: "r", attrs: attrsOf(machine), peers: ["c"] });
    const request = { type: "request", client: "c" };
    agent.deliver("c", { ...request, session: 0, request: 1, command: { kind: "open" } });
    const reply = agent.sent.findLast(({ message }) => message.type === "reply")?.message;
    const session = Reflect.get(Object(reply?.outcome), "session");
    const command = { kind: "apply", operation };
    agent.deliver("c", { ...request, session, request: 1, command });
    const outcome = agent.sent.findLast(({ message }) => message.type === "reply")?.message.outcome;
    assertEquals(Reflect.get(Object(outcome), "kind"), "applied");
    return { records: agent.appended.map((record) => JSON.stringify(record)) };
  };

  /** Why a replica with this machine does not start from the data; undefined if it does. */
  const refusal = (image: DurableImage, machine: string, sum = sumOf("amount")) => {
    const line = { type, attrs: attrsOf(machine) };
    const host = makeHost({ r: line }, [make({ machines: machinesWith(sum) })]);
    try {
      let batch = host.boot(0, new Map([[agentId("r"), image]]));
      for (let now = 10; now < 1000 && batch.faults.length === 0; now += 10) {
        batch = host.step(now, []);
      }
      const [fault] = batch.faults;
      return fault && messageOf(fault.error);
    } catch (error) {
      return messageOf(error);
    }
  };

  Deno.test(`${type}: data of another machine are refused, and not executed by this one`, () => {
    const image = write("kv", { kind: "put", key: "a", value: "1" });
    assertEquals(refusal(image, "kv"), undefined);
    const why = refusal(image, "counter");
    assert(why?.includes("changed the machine of these data: found counter and kv"), why);
  });

  Deno.test(`${type}: operations that an older version of the machine logged are refused`, () => {
    const image = write("sum", { amount: 5 });
    assertEquals(refusal(image, "sum"), undefined);
    const why = refusal(image, "sum", sumOf("cents"));
    assert(why?.includes('does not take operation {"amount":5}'), why);
  });
}

Deno.test("readApplication() refuses the checkpoint of a machine whose state has other fields", () => {
  const text = encodeData({ state: { amount: 5 }, sessions: new Map() });
  assertEquals(readApplication(text, sumOf("amount")).state, { amount: 5 });
  let why = "";
  try {
    readApplication(text, sumOf("cents"));
  } catch (error) {
    why = messageOf(error);
  }
  assertEquals(why, 'The data do not fit machine sum: the state has no "cents"');
});
