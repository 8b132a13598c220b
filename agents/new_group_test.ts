import { assertEquals } from "@std/assert";
import { z } from "zod";
import type { AgentDefinition } from "../core/definitions/define.ts";
import { defineAgent } from "../core/definitions/define.ts";
import { agentId } from "../core/id.ts";
import { type PlainAgent, plainGrid } from "../sim/world/plain_grid.ts";
import { asNew } from "./new_group.ts";
import { makePaxosMember, makeVrReplica } from "./built_in_replicas.ts";
import { paxosReplica } from "./course/goovid/paxos_chatroom/replica.ts";

/** A plugin that is no replica, but has attrs of the same names. */
const other = defineAgent({
  type: "other",
  version: 1,
  doc: "Is no replica.",
  attrs: z.object({ replicas: z.int().default(3), bootstrap: z.boolean().default(false) }),
  protocol: {},
  init: () => ({}),
  on: {},
});

const definitions = new Map<string, AgentDefinition>([
  ["./vr.ts", makeVrReplica()],
  ["tallies", { ...makePaxosMember(), type: "tallies" }],
  ["paxos_replica", paxosReplica],
  ["other", other],
]);

const agents = Object.fromEntries(
  [...definitions.keys()].map((type, index): [string, PlainAgent] => [
    `a${index}`,
    { type, box: `b${index}`, attrs: {} },
  ]),
);

Deno.test("asNew() tells a server of Gobby that it is new only if its replica is", () => {
  const grid = plainGrid({
    r1: { type: "./vr.ts", box: "b1" },
    r2: { type: "./vr.ts", box: "b2" },
    s1: { type: "gobby_server", box: "b1", attrs: { replica: "r1" } },
    s2: { type: "gobby_server", box: "b2", attrs: { replica: "r2" } },
    s3: { type: "gobby_server", box: "b3" },
  });
  const { agents } = asNew(grid, definitions, new Set([agentId("r2")]));
  const told = [...agents.values()].filter(({ attrs }) => attrs.bootstrap).map(({ id }) => `${id}`);
  assertEquals(told, ["r1", "s1"]);
});

Deno.test("asNew() knows replicas by what they are, not by their names", () => {
  const grid = plainGrid(agents);
  const told = asNew(grid, definitions);
  const bootstraps = [...told.agents.values()].map(({ attrs }) => attrs.bootstrap);
  assertEquals(bootstraps, [true, true, true, undefined]);
});
