// `onRequest` and `onChange` get what clients have really sent and got, and no step that a fault
// has undone. The model is the clients' own log, and the states in which a run ends.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { OperationError } from "../../core/messages/operation_error.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { restartRules } from "../../sim/checks/committed_steps.ts";
import { defineInvariant, type Invariant } from "../../sim/checks/invariant.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { serviceStoryOf } from "../../sim/report/service_story.ts";
import { runScenario } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import { defineScriptedClient, type ScriptedClient } from "../../sim/workload/scripted_client.ts";
import { defineStandIn } from "../../sim/world/devices/stand_in.ts";
import { verySlow } from "../rigs/slow.ts";
import { failureOf } from "./service_grid.ts";

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const places = {
  "on one box": { box: boxes[0] },
  "on three boxes": { boxes },
  "in shards": { boxes, shard: { by: "key", into: 2 } },
};
type Where = keyof typeof places;

const call = z.object({ key: z.string(), tag: z.string() });
/** Each step draws a new stamp, so a step that is undone differs from its repetition. */
const stamped = z.object({ stamp: z.number() });

const counter = defineAgent({
  type: "counter",
  protocol: { draw: call, stamped },
  requests: { draw: "stamped" },
  durable: z.object({ stamp: z.number().default(0) }),
  on: {
    draw({ durable }, _, ctx) {
      ctx.update({ stamp: ctx.random() });
      return durable;
    },
  },
});

const card = defineAgent({
  type: "card",
  keyedBy: "key",
  protocol: {
    set: call.extend({ note: z.string().default("none") }),
    relay: call,
    claim: call,
    drop: call,
    fail: call,
    get: call,
    stamped,
  },
  requests: {
    set: "stamped",
    relay: "stamped",
    claim: "stamped",
    drop: null,
    fail: "stamped",
  },
  queries: { get: "stamped" },
  calls: { counter },
  timers: ["age"],
  durable: z.object({ stamp: z.number().default(0), title: z.string().nullable().default(null) }),
  index: ({ title }) => ({ title }),
  unique: ["title"],
  on: {
    set({ durable }, _, ctx) {
      ctx.update({ stamp: ctx.random() });
      ctx.setAlarm("age", ctx.wallNow + 20);
      ctx.answer({ type: "stamped", stamp: durable.stamp });
    },
    relay: (_state, { key, tag }, ctx) => void ctx.ask("counter", { type: "draw", key, tag }),
    claim({ durable }, _, ctx) {
      ctx.update({ title: "first", stamp: ctx.random() });
      ctx.answer({ type: "stamped", stamp: durable.stamp });
    },
    drop: (_state, _, ctx) => ctx.delete(),
    fail(_state, _, ctx) {
      ctx.update({ stamp: -1 });
      ctx.answer({ type: "stamped", stamp: -1 });
      throw new Error("no");
    },
    get: ({ durable: { stamp } }) => ({ stamp }),
  },
  onAnswer: {
    "counter.draw"(_state, [{ stamp }], ctx) {
      ctx.update({ stamp });
      ctx.answer({ type: "stamped", stamp });
    },
  },
  onTimer: { age: (_state, ctx) => ctx.update({ stamp: ctx.random() }) },
});

/** `unique` needs all entities in one place. */
const shardedCard = Object.freeze({ ...card, unique: [] });

interface Setup {
  readonly agents: readonly AgentDefinition[];
  readonly where: Where;
  readonly invariants: readonly Invariant[];
  readonly client: ScriptedClient;
  readonly standIns?: Parameters<typeof gridScenario>[0]["standIns"];
}

function scenarioOf({ agents, where, invariants, client, standIns }: Setup): Scenario {
  const entries = agents.map(({ type, keyedBy }) => [type, {
    type: `./${type}.ts`,
    ...places[keyedBy === undefined && where === "in shards" ? "on three boxes" : where],
  }]);
  const { grid } = parseGrid(JSON.stringify({ agents: Object.fromEntries(entries) }), "grid.json");
  assert(grid !== undefined);
  const types = new Map(agents.map((each) => [`./${each.type}.ts`, each]));
  return gridScenario({
    name: "views",
    grid,
    definitions: withParts(types.set(vrClient.type, vrClient), grid),
    simulation: simulationSchema.parse({
      workload: {
        type: "generated",
        clients: [0, 0],
        ...agents.some(({ requests }) => requests?.fail) && { mayThrow: ["fail"] },
      },
    }),
    invariants: invariants.map((invariant) => ({ name: "it", invariant })),
    scriptedClients: [client],
    ...standIns && { standIns },
  });
}

/** Logs the stamp or the code of the failure that each request gets, by its tag. */
function loggingClient(got: Map<string, number | string>): ScriptedClient {
  return defineScriptedClient({
    name: "user",
    agents: { card },
    clients: [3, 3],
    *run(client) {
      for (let count = 0; count < 25; count++) {
        const type = client.pick(["set", "set", "relay", "relay", "claim", "drop", "fail", "get"]);
        const tag = `${client.name} ${count} ${type}`;
        const key = client.pick(["a", "b", "c"]);
        try {
          const answer = yield* client.ask("card", { type, key, tag });
          got.set(tag, answer.type === "done" ? answer.type : answer.stamp);
        } catch (error) {
          assert(error instanceof OperationError);
          got.set(tag, error.message.includes("threw") ? "thrown" : "taken");
        }
        yield* client.sleep(client.integer(0, 60));
      }
    },
  });
}

/** Logs the outcomes of requests, and checks that the changes lead to the final states. */
function loggingInvariants(shown: [string, number | string][], stamps: Set<unknown>): Invariant[] {
  const log = ({ request, answer, failure }: {
    request: { tag: string };
    answer?: { stamp: number } | undefined;
    failure?: { code?: string } | undefined;
  }) => void shown.push([request.tag, answer?.stamp ?? failure?.code ?? "thrown"]);
  const ofCards = defineInvariant({
    doc: "Each step of a card begins where the last has ended.",
    agent: card,
    memory: () => new Map<string, unknown>(),
    onRequest: {
      set(answered) {
        const { request, answer, after, from, isFromClient } = answered;
        assertEquals([request.note, after?.stamp], ["none", answer?.stamp]);
        assert(isFromClient && request.tag.startsWith(from), from);
        log(answered);
      },
      relay(answered, states) {
        assertEquals(structuredClone(answered.after), states.get(answered.key));
        log(answered);
      },
      claim: (each) => (assertEquals(each.after === each.before, !each.answer), log(each)),
      drop({ request, answer, after }) {
        assertEquals(after, undefined);
        shown.push([request.tag, (answer?.type satisfies "done" | undefined) ?? "thrown"]);
      },
      fail: (each) => (assert(each.after === each.before), log(each)),
      get(answered, states) {
        assertEquals(structuredClone(answered.before), states.get(answered.key));
        log(answered);
      },
    },
    onChange({ key, before, after, handler, input }, states) {
      assertEquals(structuredClone(before), states.get(key));
      if (handler === "on.set") assertEquals(input.key, key);
      stamps.add(after?.stamp).add(handler);
      if (after === undefined) states.delete(key);
      else states.set(key, structuredClone(after));
    },
    atEnd: (view, states) => assertEquals<unknown>(structuredClone(view.entities(card)), states),
  });
  const ofCounter = defineInvariant({
    doc: "The counter serves each card's question once.",
    agent: counter,
    memory: () => ({ stamp: 0, tags: new Set<string>() }),
    onRequest: {
      draw({ key, from, isFromClient, request, answer, before, after }, memory) {
        assertEquals([key, from, isFromClient], [undefined, "card", false]);
        assertEquals([before.stamp, after.stamp], [memory.stamp, answer?.stamp]);
        assert(!memory.tags.has(request.tag));
        memory.tags.add(request.tag);
        stamps.add(memory.stamp = after.stamp);
      },
    },
    atEnd: (view, { stamp }) => assertEquals(view.of(counter)[0]?.state.durable.stamp, stamp),
  });
  return [ofCards, ofCounter];
}

const seeds = 8;

/** Asserts that the invariants were shown exactly what the clients have got. */
function compareWithClients(agents: readonly AgentDefinition[], where: Where): void {
  const seen = new Set<unknown>();
  let undone = 0;
  for (let seed = 1n; seed <= seeds; seed++) {
    const got = new Map<string, number | string>();
    const shown: [string, number | string][] = [];
    const [committed, all] = [new Set<unknown>([0]), new Set<unknown>()];
    const ofAllSteps = defineInvariant({
      doc: "Collects all stamps, also those that a fault takes back.",
      always(view) {
        for (const { stamp } of view.entities(card).values()) all.add(stamp);
        for (const { state } of view.of(counter)) all.add(state.durable.stamp);
      },
    });
    const invariants = [...loggingInvariants(shown, committed), ofAllSteps];
    const client = loggingClient(got);
    const { failure } = runScenario(scenarioOf({ agents, where, invariants, client }), seed);
    assertEquals(failure, undefined, `seed ${seed}`);
    const byTag = Map.groupBy(shown, ([tag]) => tag);
    assertEquals(new Set(byTag.keys()), new Set(got.keys()), `seed ${seed}`);
    for (const [tag, outcome] of got) {
      const outcomes = byTag.get(tag)?.map(([, each]) => each) ?? [];
      // A query that is repeated may find another state.
      if (tag.endsWith("get")) assert(outcomes.includes(outcome), `seed ${seed}: ${tag}`);
      else assertEquals(outcomes, [outcome], `seed ${seed}: ${tag}`);
    }
    for (const each of [...got.values(), ...committed]) seen.add(each);
    undone += all.difference(committed).size;
  }
  assert(undone > 0, "some step was undone");
  const expected = ["thrown", "onTimer.age", "onAnswer.counter.draw", "on.drop"];
  for (const each of where === "in shards" ? expected : [...expected, "taken"]) {
    assert(seen.has(each), each);
  }
}

const canaries: Record<string, typeof restartRules.survivorsOf> = {
  "keeps all": (open) => [...open],
  "drops all": () => [],
};

for (const [name, canary] of Object.entries(canaries)) {
  Deno.test(`canary: a restart that ${name} unconfirmed steps is noticed`, () => {
    const { survivorsOf } = restartRules;
    restartRules.survivorsOf = canary;
    try {
      assertThrows(() => compareWithClients([card, counter], "on one box"), Error, "seed ");
    } finally {
      restartRules.survivorsOf = survivorsOf;
    }
  });
}

for (const where of Object.keys(places) as Where[]) {
  const agents = [where === "in shards" ? shardedCard : card, counter];
  const test = where === "on one box" ? Deno.test : verySlow.test;

  test(`an invariant sees what clients get, and no step that is undone, ${where}`, () => {
    compareWithClients(agents, where);
  });

  test(`onRequest and onChange leave the hash of a run as it is, ${where}`, () => {
    const hashOf = (invariants: Invariant[]) =>
      runScenario(scenarioOf({ agents, where, invariants, client: loggingClient(new Map()) }), 2n)
        .hash;
    assertEquals(hashOf(loggingInvariants([], new Set())), hashOf([]));
  });

  Deno.test(`a failure in onRequest points to its request, ${where}`, () => {
    const invariant = defineInvariant({
      doc: "A card that exists is not relayed.",
      agent: card,
      onRequest: {
        relay({ before, request }) {
          if (before !== undefined) throw new Error(request.tag);
        },
      },
    });
    const client = loggingClient(new Map());
    const scenario = scenarioOf({ agents, where, invariants: [invariant], client });
    const result = runScenario(scenario, 1n);
    const { failure = "", seen, states = {} } = result;
    assertMatch(failure, new RegExp(`\\nuser\\d sent card . .*"${seen}".*, and got .*"stamp"`));
    assertMatch(Object.keys(states).join(), /^card . before,card . after$/);
    const story = serviceStoryOf(scenario, result, {})?.tell(20).map(({ text }) => text) ?? [];
    assertMatch(story[0] ?? "", /^What happened to card .\b/);
    assert(story.some((line) => line.includes(`relay {"tag":"${seen}"}`)), story.join("\n"));
    assertMatch(story.at(-1) ?? "", /counter answers stamped .* answer stamped/);
  });
}

function failureWith(invariant: Invariant): string {
  const client = loggingClient(new Map());
  const setup = { agents: [card, counter], where: "on one box", client } as const;
  return failureOf([runScenario(scenarioOf({ ...setup, invariants: [invariant] }), 1n)]);
}

Deno.test("onChange names the handler that has broken a rule", () => {
  const invariant = defineInvariant({
    doc: "Only requests change a card.",
    agent: card,
    onChange: ({ handler }) => assert(!handler.startsWith("onTimer"), "by a timer"),
  });
  assertMatch(failureWith(invariant), /is broken: .*by a timer\ncard . was changed by onTimer.age/);
});

Deno.test("onRequest can neither change what it sees, nor return its failure", () => {
  const failureOfSet = (set: (answered: { readonly request: object }) => unknown) =>
    failureWith(defineInvariant({ doc: "x", agent: card, onRequest: { set: set as () => void } }));
  assertMatch(
    failureOfSet(({ request }) => void Object.assign(request, { key: "z" })),
    /error in its own code: .*Cannot change/,
  );
  assertMatch(failureOfSet(() => false), /onRequest.set\(\) returned false/);
});

Deno.test("defineInvariant() refuses checks that would never run", () => {
  const doc = "x";
  const check = () => {};
  assertThrows(() => defineInvariant({ doc, onChange: check }), TypeError, "need agent");
  assertThrows(() => defineInvariant({ doc, agent: card, always: check }), TypeError, "needs on");
  assertThrows(
    // @ts-expect-error: Only the counter serves `draw`.
    () => defineInvariant({ doc, agent: card, onRequest: { draw: check } }),
    TypeError,
    "onRequest.draw names no request or query of card, which has set, relay",
  );
  const other = defineAgent({ type: "other", protocol: {}, on: {} });
  assertMatch(failureWith(defineInvariant({ doc, agent: other, onChange: check })), /has no agent/);
});

Deno.test("a memory that is rebuilt after a crash keeps what onChange has put there", () => {
  let memories = 0;
  const invariant = defineInvariant({
    doc: "Each stamp that `always` has seen is committed in the end, and no other.",
    agent: card,
    memory: () => (memories++, { seen: new Set<number>(), committed: new Set<number>() }),
    always: (view, { seen }) => view.entities(card).forEach(({ stamp }) => seen.add(stamp)),
    onChange: ({ after }, { committed }) => void (after && committed.add(after.stamp)),
    atEnd: (_view, { seen, committed }) => assertEquals(seen, committed),
  });
  const setup = { agents: [card, counter], where: "on one box", invariants: [invariant] } as const;
  const scenario = scenarioOf({ ...setup, client: loggingClient(new Map()) });
  const runs = Array.from({ length: 8 }, (_, index) => runScenario(scenario, BigInt(index + 1)));
  assertEquals(failureOf(runs), "");
  assert(memories > runs.length, "some step was undone");
});

function reviewWith({ takesStale = false }) {
  return defineWorkflow({
    type: "review",
    input: z.string(),
    output: z.string(),
    progress: z.object({ revision: z.int() }),
    activities: { send: { input: z.string(), output: z.int() } },
    signals: { approve: z.object({ revision: z.int() }) },
    *run(flow, text) {
      yield* flow.progress({ revision: 2 });
      while ((yield* flow.signal("approve")).revision !== 2 && !takesStale);
      return `sent ${yield* flow.run("send", text.repeat(1000))}`;
    },
  });
}

function failureOfReviews(review: ReturnType<typeof reviewWith>, where: Where) {
  let ends = 0;
  const invariant = defineInvariant({
    doc: "A stale approval sends nothing.",
    agent: review,
    memory: () => new Map<string, string | undefined>(),
    onRequest: {
      approve({ request, before, after }) {
        const hasSent = after?.steps.some(({ kind }) => kind === "run");
        if (request.revision !== before?.progress?.revision && hasSent) throw new Error("stale");
      },
    },
    onChange({ key, before, after }, statuses) {
      statuses.set(key, after?.status);
      if (after?.status !== "done" || before?.status === "done") return;
      const signal = { kind: "signal", name: "approve", status: "done" };
      assertEquals<unknown>(structuredClone(after), {
        status: "done",
        input: "hi",
        progress: { revision: 2 },
        output: "sent 2000",
        steps: [
          { ...signal, result: { revision: 1 } },
          { ...signal, result: { revision: 2 } },
          { kind: "run", name: "send", status: "done", input: "hi".repeat(1000), result: 2000 },
        ],
      });
      ends++;
    },
    atEnd(view, statuses) {
      for (const [key, { status }] of view.entities(review)) {
        assertEquals(statuses.get(key), status);
      }
    },
  });
  const client = defineScriptedClient({
    name: "user",
    agents: { review },
    clients: [2, 2],
    *run({ ask, name: key }) {
      yield* ask("review", { type: "start", key, input: "hi" });
      for (const revision of [1, 2]) yield* ask("review", { type: "approve", key, revision });
    },
  });
  const standIns = {
    review: defineStandIn({
      name: "mail",
      agent: review,
      state: () => ({}),
      activities: { send: (_state, text) => text.length },
    }),
  };
  const scenario = scenarioOf({
    agents: [review],
    where,
    invariants: [invariant],
    client,
    standIns,
  });
  return { failure: failureOf([1n, 2n].map((seed) => runScenario(scenario, seed))), ends };
}

for (const where of Object.keys(places) as Where[]) {
  const test = where === "on one box" ? Deno.test : verySlow.test;

  test(`an invariant sees the steps, signals and end of a run, ${where}`, () => {
    const { failure, ends } = failureOfReviews(reviewWith({}), where);
    assertEquals(failure, "");
    assert(ends > 0, "some run is done");
    assertMatch(failureOfReviews(reviewWith({ takesStale: true }), where).failure, /broken: stale/);
  });
}

const vote = defineWorkflow({
  type: "vote",
  input: z.null(),
  output: z.string(),
  signals: { decide: z.object({ tag: z.string(), revision: z.int() }) },
  awaited: ["decide"],
  *run(flow) {
    return (yield* flow.signal("decide", { accept: ({ revision }) => revision === 2 })).tag;
  },
});

for (const where of Object.keys(places) as Where[]) {
  const test = where === "on one box" ? Deno.test : verySlow.test;

  test(`an invariant sees each refusal of an awaited signal once, ${where}`, () => {
    for (let seed = 1n; seed <= 3n; seed++) {
      const [got, shown]: [string[], string[]] = [[], []];
      const invariant = defineInvariant({
        doc: "A refused signal changes nothing.",
        agent: vote,
        onRequest: {
          decide({ request, answer, failure, before, after }) {
            if (failure !== undefined) assertEquals(after, before);
            else assertEquals([before?.status, after?.output], ["running", request.tag]);
            shown.push(`${request.tag}: ${failure?.code ?? answer?.status}`);
          },
        },
      });
      const client = defineScriptedClient({
        name: "user",
        agents: { vote },
        clients: [3, 3],
        *run({ ask, name }) {
          for (const key of ["a", "b", "c"]) {
            yield* ask("vote", { type: "start", key, input: null });
            for (const revision of [1, 2]) {
              const tag = `${name} ${key} ${revision}`;
              try {
                const { status } = yield* ask("vote", { type: "decide", key, tag, revision });
                got.push(`${tag}: ${status}`);
              } catch (error) {
                assert(error instanceof OperationError);
                got.push(`${tag}: ${error.code}`);
              }
            }
          }
        },
      });
      const scenario = scenarioOf({ agents: [vote], where, invariants: [invariant], client });
      assertEquals(runScenario(scenario, seed).failure, undefined, `seed ${seed}`);
      assertEquals(shown.sort(), got.sort(), `seed ${seed}`);
      assertEquals(got.filter((each) => each.endsWith("unexpected")).length, 15, `seed ${seed}`);
    }
  });
}
