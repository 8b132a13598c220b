// A keyed service with queries, whose answers the simulator checks for linearizability. A wrong
// read rarely shows in the history, so two further checks judge each answer as it leaves its box.

import { assert } from "@std/assert";
import { defineAgent } from "ovid";
import { z } from "zod";
import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { proxyRules } from "../../agents/replicated/proxy/proxy.ts";
import { type ExecutorRules, executorRules } from "../../agents/replicated/rules.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { answerField, requestTagOf } from "../../core/contract/tags.ts";
import { groupOf } from "../../core/grid/parts.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import type { Mail, WorldEvent } from "../../sim/world/event.ts";
import { SyncedValues } from "./synced_values.ts";

const key = z.string();

export const register = defineAgent({
  type: "register",
  keyedBy: "key",
  protocol: {
    put: z.object({ key, value: z.string() }),
    delete: z.object({ key }),
    get: z.object({ key }),
    stored: z.object({}),
    deleted: z.object({ existed: z.boolean() }),
    value: z.object({ value: z.string().nullable() }),
  },
  requests: { put: "stored", delete: "deleted" },
  queries: { get: "value" },
  durable: z.object({ value: z.string().nullable().default(null) }),
  on: {
    put(_state, { value }, ctx) {
      ctx.update({ value });
      ctx.answer({ type: "stored" });
    },
    delete({ durable }, _, ctx) {
      ctx.answer({ type: "deleted", existed: durable.value !== null });
      ctx.delete();
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "value", value: durable.value }),
  },
});

export const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"] as const;

/** Where the service runs, as in a grid file. */
export const places = {
  "one box": { box: boxes[0] },
  vr: { boxes, consensus: "vr" },
  paxos: { boxes, consensus: "paxos" },
  shards: { boxes, shard: { by: "key", into: 2 } },
} as const;

/** The grid and the definitions of the service, and of further agents. */
export function registerGrid(place: object, rules: Partial<ExecutorRules> = {}, others = {}) {
  const agents = { register: { type: "./register.ts", ...place }, ...others };
  const { grid, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  const types = new Map([...builtIns, ["./register.ts", register]]);
  const definitions = withParts(types, grid, { ...executorRules, ...proxyRules, ...rules });
  return { grid, definitions };
}

/** Clients that put, delete and mostly get a few keys. Only the model judges their answers. */
export function clientsScenario(
  place: object,
  rules?: Partial<ExecutorRules>,
  { gets = 4, sizes = {}, faults = {} } = {},
): Scenario {
  const call = (type: string, answer: string, result = {}, fields = {}) => ({
    message: { type, key: "{key}", ...fields },
    operation: { kind: type, key: "{key}", ...fields },
    answers: { [answer]: { kind: answer, ...result } },
  });
  const put = call("put", "stored", {}, { value: "{value}" });
  const get = call("get", "value", { value: "{reply.value}" });
  const remove = call("delete", "deleted", { existed: "{reply.existed}" });
  const messages = [put, put, remove, ...Array(gets).fill(get)];
  return gridScenario({
    name: "register",
    ...registerGrid(place, rules),
    simulation: simulationSchema.parse({
      workload: { type: "mail", to: "register", messages, clients: [3, 8], keys: [2, 3], ...sizes },
      model: "kv",
      faults,
    }),
    invariants: [],
  });
}

/** The clients of {@linkcode clientsScenario} under all faults, with checks beside the model, such as of durability. */
export function registerScenario(place: object, rules?: Partial<ExecutorRules>): Scenario {
  const scenario = clientsScenario(place, rules);
  return {
    ...scenario,
    play(stage) {
      stage.world.observe(watchDurability("boxes" in place ? 2 : 1, stage.violated));
      stage.world.observe(watchTerms(stage.violated));
      return scenario.play(stage);
    },
  };
}

/** The answer to a query, if the mail has one. An executor wraps it for a proxy. */
function answerIn({ envelope: { message } }: Mail) {
  const inner = Object(message.type === "ovid.hand" ? message.message : message);
  return inner.type === "value" ? inner : undefined;
}

/** Checks that a query shows a value only after `quorum` boxes have synced it. Values are unique. */
function watchDurability(quorum: number, violated: (text: string) => void) {
  const synced = new SyncedValues();
  return (event: WorldEvent): void => {
    synced.observe(event);
    if (event.kind !== "mail") return;
    const value = answerIn(event)?.value;
    const copies = synced.copiesOf(value, event.sentAtUs);
    if (value && copies < quorum) violated(`A query shows ${value}, which is on ${copies} disks`);
  };
}

/** Checks that no executor answers a query that has reached it after a later term has begun. */
function watchTerms(violated: (text: string) => void) {
  const latestTerms = new Map<string, number>();
  /** For each executor and call, the latest term when the first copy arrived. */
  const termsAtArrival = new Map<string, number>();
  return (event: WorldEvent): void => {
    if (event.kind !== "mail") return;
    const { from, to, message } = event.envelope;
    const term = Number(message.term);
    if (message.type === "ovid.acting") {
      latestTerms.set(groupOf(from), Math.max(term, latestTerms.get(groupOf(from)) ?? 0));
    } else if (message.type === "ovid.mail" && event.fate === "delivered") {
      const call = `${to} ${message.from} ${requestTagOf(Object(message.message))?.[0]}`;
      termsAtArrival.getOrInsert(call, latestTerms.get(groupOf(to)) ?? 0);
    } else if (message.type === "ovid.hand") {
      const call = `${from} ${message.to} ${answerIn(event)?.[answerField]}`;
      const latest = termsAtArrival.get(call) ?? 0;
      if (term < latest) violated(`A query of term ${latest} is answered in term ${term}`);
    }
  };
}
