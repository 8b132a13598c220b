// An agent can make the replica on its box lead, in spite of promised leases: the old leader ends its own lease.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";
import { plainGrid } from "../../../sim/world/plain_grid.ts";
import { World } from "../../../sim/world/world.ts";
import { paxosMember, vrReplica } from "../../built_in_replicas.ts";
import type { PaxosState } from "../../paxos/state.ts";
import { agentIdAttr } from "../../ids.ts";
import { groupProtocol } from "../protocol.ts";
import type { ReplicaState } from "../../vr/state.ts";

/** Tells the replica on its box to lead, once for each line. */
const mover = defineAgent({
  type: "mover",
  version: 1,
  doc: "Asks a replica to lead.",
  attrs: z.object({ replica: agentIdAttr }),
  protocol: groupProtocol,
  devices: ["terminal"],
  init: () => ({}),
  on: {},
  onDevice: {
    terminal: (_state, _event, ctx) => ctx.sendTo(ctx.attrs.replica, { type: "lead" }),
  },
});

const engines = [
  {
    definition: vrReplica,
    leads: (state: unknown, index: number) => {
      const { status, view } = state as ReplicaState;
      return status === "normal" && view % 3 === index;
    },
  },
  {
    definition: paxosMember,
    leads: (state: unknown) => {
      const { leader } = state as PaxosState;
      return leader !== undefined && leader.scout === undefined;
    },
  },
];

/** The leaders of three replicas of a type, soon after one of them was told to lead. */
function leadersAfter({ definition, leads }: (typeof engines)[number], told: string): string[] {
  const replicas = ["r0", "r1", "r2"];
  const attrs = { replicas, machine: "kv", bootstrap: true, leaseMs: 60_000 };
  const agents = Object.fromEntries(replicas.flatMap((id) => [
    [id, { type: definition.type, box: `b${id}`, attrs }],
    [`m${id}`, { type: "mover", box: `b${id}`, attrs: { replica: id } }],
  ]));
  const world = new World({
    grid: plainGrid(agents),
    definitions: new Map([[definition.type, definition], ["mover", mover]]),
    seed: 1n,
  });
  world.start();
  // A replica that has just started may have promised a lease that it has forgotten.
  world.runFor(61_000);
  world.line(`m${told}`, "lead");
  world.runFor(500);
  return replicas.filter((id, index) => leads(world.inspect(id)?.state, index));
}

for (const engine of engines) {
  Deno.test(`${engine.definition.type}: leads when it is told to, long before the leases end`, () => {
    for (const told of ["r0", "r1", "r2"]) assertEquals(leadersAfter(engine, told), [told]);
  });
}
