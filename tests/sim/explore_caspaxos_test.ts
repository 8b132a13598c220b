// The explorer on CASPaxos, a protocol without a leader, with two clients that write.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { fromFileUrl } from "@std/path";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import caspaxos from "../../examples/caspaxos/caspaxos.ts";
import { gridSubject, noFaults } from "../../sim/explore/grid.ts";
import { loadSimulation, readSimulatedFile } from "../../sim/simulate/load.ts";
import { explore } from "../rigs/explore.ts";
import { verySlow } from "../rigs/slow.ts";

const path = new URL("../../examples/caspaxos/grid.json", import.meta.url);
const parts = await loadSimulation(await readSimulatedFile(fromFileUrl(path), {}));

/** Two clients send one put each to one of `to`. Only n1 may crash. */
function subjectOf(definition: AgentDefinition, to: string[]) {
  const { simulation, simulation: { workload, faults }, definitions } = parts;
  assert(typeof workload !== "string" && workload.type === "mail");
  return gridSubject({
    ...parts,
    definitions: new Map(Array.from(definitions.keys(), (type) => [type, definition])),
    simulation: {
      ...simulation,
      workload: { ...workload, to, messages: workload.messages.slice(0, 1) },
      faults: { ...faults, victims: ["n1"] },
    },
  }, { clients: 2, requests: 1 });
}

type State = typeof caspaxos extends AgentDefinition<infer S> ? S : never;

/** Its acceptors repeat a promise, which is safe only while no two rounds have the same ballot. */
const repeating: AgentDefinition = {
  ...caspaxos,
  on: {
    ...caspaxos.on,
    prepare(state, prepare, ctx) {
      const { key, ballot } = fieldsOf(prepare);
      const slot = (state as State).durable.slots.get(String(key));
      if (slot === undefined || String(slot.promised) !== String(ballot)) {
        return caspaxos.on.prepare?.(state, prepare, ctx);
      }
      const { accepted, register } = slot;
      (ctx as { reply(message: object): void })
        .reply({ type: "promise", key, ballot, accepted, register });
    },
  },
};

verySlow.test("the explorer finishes CASPaxos with two clients and two proposers", () => {
  const { complete, violation } = explore(subjectOf(caspaxos, ["n1", "n2"]), noFaults);
  assertEquals([complete, violation], [true, undefined]);
});

Deno.test("the explorer finds a ballot of CASPaxos that is reused after a crash", () => {
  const oneCrash = { ...noFaults, crashes: 1 };
  // Without `start`, a proposer does not count its lives.
  const { violation } = explore(subjectOf({ ...repeating, start() {} }, ["n1"]), oneCrash);
  assertMatch(violation?.what ?? "", /ballot 1,n1\.0 of key1 has two values/);
  const depth = violation?.steps ?? 0;
  assertEquals(explore(subjectOf(repeating, ["n1"]), { ...oneCrash, depth }).violation, undefined);
});
