import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import { Dice } from "../../../tests/repairs/dice.ts";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";
import { StoredLedger } from "../rows/stored_ledger.ts";
import { MapStores } from "../../host/store/map_store.ts";

const acts = {
  keep: (ctx) => ctx.append(ctx.request),
  forge: (ctx) => ctx.append('{"agent":"ann",'),
  sleep: (ctx) => ctx.setAlarm("end", ctx.wallNow + 1000),
  run: (ctx) => ctx.run("work", null),
  ask: (ctx) => ctx.askTo("bob", { type: "do", key: "b", acts: [] }),
  drop: (ctx) => ctx.delete(),
  fail: () => assert(false),
  tell: (ctx, [request]) => ctx.answer({ type: "done" }, request),
};

const waiter = defineAgent({
  type: "waiter",
  keyedBy: "key",
  protocol: { do: z.object({ key: z.string(), acts: z.array(z.string()) }), done: z.object({}) },
  strict: false,
  requests: { do: "done" },
  asks: { do: "done" },
  timers: ["end"],
  activities: { work: { input: z.null(), output: z.boolean() } },
  record: z.string(),
  durable: () => [],
  apply: (durable, record) => void durable.push(record),
  on: { do: ({ durable }, message, ctx) => message.acts.forEach((act) => acts[act](ctx, durable)) },
  onTimer: { end: (_state, ctx) => ctx.delete() },
  onAnswer: { do: (_state, [answer], ctx) => ctx.answer(answer) },
  onResult: { work: (_state, { value }, ctx) => void (value && ctx.answer({ type: "done" })) },
});

const ask = (agent, ...acts: string[]) => agent.request("ann", { type: "do", key: "a", acts });

const cases = {
  "in its state fails": [["forge", "keep"], (agent) => ask(agent, "drop"), "deleted"],
  "for its alarm fails": [["sleep"], (agent) => ask(agent, "drop"), "deleted"],
  "for an alarm that deletes it fails": [["sleep"], (agent) => agent.advance(1000), "deleted"],
  "can be answered in the same step": [["keep"], (agent) => ask(agent, "drop", "tell"), "done"],
  "can be answered by its activity": [
    ["keep", "run"],
    (agent) => (ask(agent, "drop"), agent.finish("work", true)),
    "done",
  ],
  "fails once its activity has not answered": [
    ["run"],
    (agent) => (ask(agent, "drop"), agent.finish("work", false)),
    "deleted",
  ],
  "can be answered by its question": [
    ["keep", "ask"],
    (agent) => (ask(agent, "drop"), agent.answer(agent.sent[0], { type: "done" })),
    "done",
  ],
};

for (const [claim, [first, end, wanted]] of Object.entries(cases)) {
  Deno.test(`a request that waits on a deleted entity ${claim}`, () => {
    const agent = rig(waiter, { peers: ["ann", "bob"] });
    const request = ask(agent, ...first);
    const outcome = () => request.answer?.code ?? request.answer?.type;
    assertEquals(outcome(), undefined);
    end(agent);
    assertEquals(outcome(), wanted);
    agent.restart();
    request.repeat();
    assertEquals(outcome(), wanted);
  });
}

/** An entity with so many open questions, each of which has outlived a deletion. */
function backlogged(count: number) {
  const agent = new Stepper(waiter, {}, { stores: new MapStores() });
  let number = 0;
  const send = (...acts: string[]) =>
    agent.request("ann", ++number, { type: "do", key: "a", acts });
  for (let n = 0; n < count; n++) send("run", "drop");
  return { agent, send };
}

Deno.test("a deletion reads no more work if earlier deletions have left much", () => {
  const readsWith = (count: number) => {
    const { send } = backlogged(count);
    const { findWork } = StoredLedger.prototype;
    let reads = 0;
    StoredLedger.prototype.findWork = function (id) {
      return (reads++, findWork.call(this, id));
    };
    try {
      send("run", "drop");
    } finally {
      StoredLedger.prototype.findWork = findWork;
    }
    return reads;
  };
  assertEquals(readsWith(1000), readsWith(100));
});

Deno.test("a deletion detaches all earlier work, also after deletions that were taken back", () => {
  for (let seed = 1; seed <= 20; seed++) {
    const dice = new Dice(seed, "deletions");
    const { agent, send } = backlogged(20);
    /** For each activity, how many deletions have followed its step. */
    const deletions = new Map(agent.started().map(({ id }, n) => [id, 19 - n]));
    for (let step = 0; step < 20; step++) {
      const acts = Array.from(
        { length: 3 },
        () => dice.pick(["run", "run", "drop", "drop", "fail"]),
      );
      send(...acts);
      if (acts.includes("drop") && !acts.includes("fail")) {
        deletions.forEach((count, id) => deletions.set(id, count + 1));
      }
      for (const { id } of agent.started()) deletions.getOrInsert(id, 0);
      const { ledger } = agent.data;
      for (const [id, count] of deletions) {
        assertEquals(ledger.findWork(id)?.isDetached === true, count > 0, `seed ${seed}`);
      }
    }
  }
});
