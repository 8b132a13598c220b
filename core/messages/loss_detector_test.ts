import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { rig } from "../../sim/rig/rig.ts";
import { defineAgent } from "../definitions/define.ts";
import { fewQuestions, repeatPace } from "./loss_detector.ts";

const numbered = z.object({ id: z.int() });

/**
 * Asks `count` questions at once. The first few have timers of their own, and are answered here.
 *
 * @param requests Those that the receiver declares.
 */
function burstOf(count, options, requests = {}) {
  const timedOut = [];
  const asker = defineAgent({
    type: "asker",
    protocol: { go: z.object({}), ping: numbered, pong: numbered },
    asks: { ping: "pong" },
    on: {
      go(_state, _message, ctx) {
        // A rig has no definitions of its peers. Each question goes to another entity.
        ctx.declaredBy = () => ({ requests, on: { ping() {} }, keyedBy: "id" });
        for (let n = 0; n < fewQuestions + count; n++) ctx.askTo("peer", { type: "ping" }, options);
      },
    },
    onAnswer: { ping() {} },
    onTimeout: { ping: (_state, { id }) => void timedOut.push(id) },
  });
  const agent = rig(asker, { peers: ["peer"] });
  const sent = () => agent.take().sent.map(({ message }) => message.id);
  const answer = (id) => agent.deliver("peer", { type: "pong", id });
  const after = (ms) => (agent.advance(ms), sent());
  agent.deliver("peer", { type: "go" });
  const ids = sent();
  ids.splice(0, fewQuestions).forEach(answer);
  return { agent, ids, answer, after, timedOut };
}

for (const durable of [false, true]) {
  const test = (name, body) =>
    Deno.test(`${durable ? "durable" : "plain"} questions: ${name}`, body);

  test("none is repeated while answers come in order, however slowly", () => {
    const { ids, answer, after } = burstOf(100, { durable });
    for (const [index, id] of ids.entries()) {
      assertEquals(after(index < 10 ? 50 : 500), []);
      answer(id);
    }
    assertEquals(after(60_000), []);
  });

  test("one in a gap is repeated after retryMs", () => {
    const { ids, answer, after } = burstOf(50, { durable });
    ids.toSpliced(20, 1).forEach(answer);
    assertEquals([after(99), after(1), after(199), after(1)], [[], [ids[20]], [], [ids[20]]]);
  });

  test("a receiver that ignores them gets all again, as their backoff ends", () => {
    const { ids, after } = burstOf(100, { durable });
    assertEquals([99, 1, 199, 1, 399, 1].map(after), [[], ids, [], ids, [], ids]);
    const many = burstOf(500, { durable });
    assertEquals(new Set([100, 100, 100].flatMap(many.after)), new Set(many.ids));
  });

  test("a new one does not wait for the backoff of those that have long been ignored", () => {
    const { agent, after } = burstOf(50, { durable });
    after(3150);
    agent.deliver("peer", { type: "go" });
    const ids = after(0);
    assertEquals([99, 1, 199, 1].map(after), [[], ids, [], ids]);
  });

  test("each times out on time", () => {
    const { ids, after, timedOut } = burstOf(50, { durable, timeoutMs: 5000 });
    after(4999);
    assertEquals(timedOut, []);
    after(1);
    assertEquals([timedOut, after(60_000)], [ids, []]);
  });
}

Deno.test("durable requests: after silence, the answer to one probe brings back all, at a pace", () => {
  const { ids, answer, after } = burstOf(500, { durable: true }, { ping: "pong" });
  assertEquals(after(100), ids.slice(-1));
  answer(ids.at(-1));
  const batches = [25, 100, 100].map((ms) => {
    const batch = after(ms);
    batch.forEach(answer);
    return batch;
  });
  assertEquals(batches[0].length, repeatPace.atOnce);
  assertEquals(batches.flat(), ids.slice(0, -1));
});

Deno.test("durable requests: a receiver that stays silent gets each again", () => {
  const { ids, after } = burstOf(100, { durable: true }, { ping: "pong" });
  assert(after(1500).length <= 4);
  assertEquals(new Set(after(10_000)), new Set(ids));
});

Deno.test("durable questions with a timeout: a receiver that ignores them gets all again", () => {
  const { ids, after } = burstOf(100, { durable: true, timeoutMs: 3000 });
  assertEquals([100, 200, 400].map(after), [ids, ids, ids]);
});

Deno.test("durable questions with a receipt and a near timeout are only probed", () => {
  const { agent, ids, after, timedOut } = burstOf(50, { durable: true, timeoutMs: 5000 });
  for (const asked of ids) {
    agent.deliver("peer", { type: "ovid.receipt", asked, feed: "f", count: 0, answered: [] });
  }
  assertEquals(after(4999).length, 4);
  after(1);
  assertEquals(timedOut, ids);
});
