// Draws steps that change, delete and use a key again while its work is pending. The model knows no
// marks: it numbers the entities that have had a key, and each piece of work remembers its number.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import { testSeed } from "../../../tests/rigs/seed.ts";
import { defineAgent } from "../../definitions/define.ts";
import { pick, randomInteger, seededRandom } from "../../random.ts";

const keyed = z.object({ key: z.string() });

/** An agent whose next handler does the acts in `script.acts`, and reports its state in `script.seen`. */
function scripted() {
  const script = { acts: [], seen: undefined, ids: [], cancels: undefined };
  function handler(state, ctx) {
    for (const [act, job] of script.acts) {
      if (act === "note") ctx.update({ notes: [...state.durable.notes, job] });
      else if (act === "delete") ctx.delete();
      else if (act === "run") script.ids.push(ctx.run("job", job));
      else if (act === "cancel") script.cancels = ctx.cancel(job);
      else if (act === "alarm") ctx.setAlarm("bell", ctx.wallNow + 1e6);
      else if (act === "clear") ctx.clearAlarm("bell");
      else if (act === "timer") ctx.setTimer("bell", 1000);
      else if (act === "touch") state.touches++;
      else if (act === "keep") ctx.update({ notes: [ctx.request] });
      else if (act === "throw") throw new Error("a bug");
      else ctx.askTo("bob", { type: "ping", key: job }, { durable: act === "ask" });
    }
    script.seen = { notes: [...state.durable.notes], touches: state.touches };
  }
  const definition = defineAgent({
    type: "cart",
    keyedBy: "key",
    strict: false,
    protocol: { go: keyed, wait: keyed, ping: keyed, ok: z.object({}) },
    requests: { go: "ok", wait: "ok" },
    asks: { ping: "ok" },
    timers: ["bell"],
    activities: { job: { input: z.string(), output: z.null() } },
    durable: z.object({ notes: z.array(z.string()).default([]) }),
    init: () => ({ touches: 0 }),
    on: {
      go: (state, _, ctx) => (handler(state, ctx), ctx.answer({ type: "ok" })),
      wait: (state, _, ctx) => handler(state, ctx),
    },
    onResult: { job: (state, _, ctx) => handler(state, ctx) },
    onAnswer: { ping: (state, _, ctx) => handler(state, ctx) },
    onTimer: { bell: ({ durable }, ctx) => ctx.update({ notes: [...durable.notes, "bell"] }) },
  });
  const agent = rig(definition, { peers: ["ann", "bob"] });
  /** The questions that were sent, by their jobs. */
  const questions = new Map();
  const noteSent = () => agent.sent.forEach((sent) => questions.set(sent.message.key, sent));
  const request = (type: string, ...acts) => {
    noteSent();
    script.acts = acts;
    return agent.request("ann", { type, key: "a" });
  };
  const canEnd = (job: string) =>
    questions.has(job) || agent.activities.some(({ input }) => input === job);
  const end = (job: string, ...acts) => {
    script.acts = acts;
    const attempt = agent.activities.find(({ input }) => input === job);
    if (attempt) agent.finish(attempt, null);
    else agent.answer(questions.get(job), { type: "ok" });
  };
  const look = () => (request("go"), script.seen);
  return { agent, script, request, canEnd, end, look };
}

/** Plays one history, and returns how many handlers of old work it has run. */
function play(seed: number): number {
  const random = seededRandom(BigInt(seed));
  const { agent, script, request, canEnd, end, look } = scripted();
  const jobs = new Map<string, { act: string; owner: number }>();
  let [current, count, oldCount] = [0, 0, 0];
  let entity = { notes: [], hasAlarm: false };
  for (let round = 0; round < 40; round++) {
    if (random() < 0.1) {
      agent.restart();
      agent.advance(1);
      for (const [job, { act }] of jobs) if (act === "plain") jobs.delete(job);
    }
    const ended = random() < 0.5 ? pick(random, [...jobs.keys()].filter(canEnd)) : undefined;
    const isOld = ended !== undefined && jobs.get(ended).owner !== current;
    const acts = Array.from({ length: randomInteger(random, 1, 3) }, () => [
      pick(random, ["note", "note", "delete", "run", "ask", "plain", "alarm", "clear"]),
      `job ${count++}`,
    ]);
    let own = isOld ? { notes: [], hasAlarm: false } : entity;
    if (!isOld && acts.some(([act]) => act === "delete")) current++;
    for (const [act, job] of acts) {
      if (act === "note") own.notes.push(job);
      else if (act === "delete") own = { notes: [], hasAlarm: false };
      else if (act === "alarm" || act === "clear") own.hasAlarm = act === "alarm";
      else jobs.set(job, { act, owner: isOld ? -1 : current });
    }
    if (isOld) oldCount++;
    else entity = own;
    if (ended === undefined) request("go", ...acts);
    else end(ended, ...acts);
    jobs.delete(ended);
    assertEquals([script.seen.notes, look().notes], [own.notes, entity.notes], `seed ${seed}`);
  }
  agent.advance(2e6);
  assertEquals(look().notes.includes("bell"), entity.hasAlarm, `seed ${seed}`);
  return oldCount;
}

Deno.test("work changes only the entity that began it, as a model says", () => {
  const counts = Array.from({ length: 10 }, (_, at) => play(testSeed * 1000 + at));
  assert(counts.some((count) => count > 0));
});

Deno.test("old work leaves the volatile state, timers and activities of a new entity alone", () => {
  const { agent, script, request, end, look } = scripted();
  request("go", ["run", "first"], ["run", "second"]);
  request("go", ["delete"]);
  request("go", ["touch"], ["run", "new"]);
  end("first", ["touch"], ["touch"], ["timer"], ["cancel", script.ids[2]]);
  agent.advance(2000);
  assertEquals([script.cancels, look()], [false, { notes: [], touches: 1 }]);
  assertThrows(() => end("second", ["throw"]), Error, "a bug");
  assertEquals(look().touches, 1);
});

Deno.test("a request fails if old work keeps it only in its temporary state", () => {
  const { request, end } = scripted();
  const waiting = request("wait", ["run", "old"]);
  request("go", ["delete"]);
  end("old", ["keep"]);
  assertEquals(waiting.answer?.code, "deleted");
});
