// The key-value store, broken on purpose: one canary for each kind of mistake that the simulator claims to catch.

import { kvsReplica } from "../../agents/course/goovid/kvs/replica.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { RunVerdict } from "../../sim/search/run.ts";
import { kvsScenario, kvsScenarioOf } from "../../sim/scenarios/kvs/scenario.ts";
import type { Canary } from "./canary.ts";

type Handler = AgentDefinition["on"][string];

/** What the canaries use of a handler's context. */
interface UsedContext {
  reply(answer: object): void;
  note(event: string, detail: object): void;
}

function withHandler(name: "put" | "get", wrap: (handler: Handler) => Handler): AgentDefinition {
  const handler = kvsReplica.on[name];
  if (handler === undefined) throw new Error(`kvs_replica takes ${name}`);
  return { ...kvsReplica, on: { ...kvsReplica.on, [name]: wrap(handler) } };
}

const forgetful: AgentDefinition = {
  ...kvsReplica,
  apply(durable, record) {
    kvsReplica.apply?.(durable, record);
    (durable as { lastPuts: Map<unknown, unknown> }).lastPuts.clear();
  },
};

/** Answers each get with the previous answer. */
const stale = withHandler("get", (handler) => (state, message, ctx) => {
  const { outcomes } = state as { outcomes?: Map<string, unknown> };
  const { key } = message as { key: string };
  const reply = (answer: { readonly outcome: unknown }) => {
    const before = outcomes?.get(key) ?? answer.outcome;
    const kept = outcomes ?? new Map<string, unknown>();
    Reflect.set(state, "outcomes", kept.set(key, answer.outcome));
    (ctx as UsedContext).reply({ ...answer, outcome: before });
  };
  return handler(state, message, { reply });
});

const deaf = withHandler("put", () => () => {});

const watching = withHandler("put", (handler) => (state, message, ctx) => {
  (ctx as UsedContext).note("clock", { ms: performance.now() });
  return handler(state, message, ctx);
});

let looks = 0;
const sharing = withHandler("get", (handler) => (state, message, ctx) => {
  (ctx as UsedContext).note("look", { looks: looks++ });
  return handler(state, message, ctx);
});

const faulty = withHandler("get", () => () => {
  throw new Error("it had enough");
});

const broken: { readonly [name: string]: readonly [store: AgentDefinition, verdict: RunVerdict] } =
  {
    "a store that forgets what it executed": [forgetful, "safety"],
    "a store that answers with old values": [stale, "safety"],
    "a store that never answers a put": [deaf, "liveness"],
    "a store whose handler throws": [faulty, "safety"],
    "a store that looks at the clock": [watching, "determinism"],
    "a store that counts outside its state": [sharing, "determinism"],
  };

export const kvsCanaries: readonly Canary[] = [
  ...Object.entries(broken).map(([name, [store, verdict]]) => (
    { name, scenario: kvsScenarioOf(store), verdict }
  )),
  {
    name: "a box that answers before it syncs",
    scenario: { ...kvsScenario, sendBeforeSync: true },
    verdict: "safety",
  },
];
