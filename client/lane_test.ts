import { assertEquals } from "@std/assert";
import { Lane, type LaneQuestion, probesMin } from "./lane.ts";

/** A lane with links to three boxes, in virtual time. */
function setUp(retryMs = 250) {
  const linked = new Set([0, 1, 2]);
  const questions = new Map<number, LaneQuestion>();
  const clock = { now: 0, wakeAt: Infinity };
  const queue = { room: Infinity, isTransferring: false, isBusy: false };
  const sent: string[] = [];
  const lane = new Lane<LaneQuestion>({
    backoff: () => ({ retryMs }),
    linkedFrom: (first) => [0, 1, 2].map((step) => (first + step) % 3).find((at) => linked.has(at)),
    send: (place, { id }) => queue.room-- > 0 && sent.push(`${id}>${place}`) > 0,
    isTransferring: () => queue.isTransferring,
    isBusy: () => queue.isBusy,
    wake: (at) => clock.wakeAt = Math.min(clock.wakeAt, at),
  }, 0);
  return {
    ...{ lane, linked, clock, queue },
    sent: () => sent.splice(0),
    ask(count = 1, json = "{}") {
      while (count-- > 0) {
        const question = { id: questions.size + 1, json, isOpen: true, sent: 0, dueAt: Infinity };
        questions.set(question.id, question);
        lane.add(question, clock.now);
      }
    },
    answer(place: number, ...ids: number[]) {
      for (const question of ids.flatMap((id) => questions.get(id) ?? [])) {
        lane.answered(question, place, clock.now);
        lane.end(question, clock.now);
      }
    },
    defer(place: number, ...ids: number[]) {
      for (const question of ids.flatMap((id) => questions.get(id) ?? [])) {
        lane.defer(question, place, clock.now);
      }
    },
    refuse(id: number) {
      const question = questions.get(id);
      if (question !== undefined) lane.refused(question, 0, clock.now);
    },
    advance(ms: number) {
      const until = clock.now + ms;
      while (clock.wakeAt <= until) {
        [clock.now, clock.wakeAt] = [clock.wakeAt, Infinity];
        lane.runDue(clock.now);
      }
      clock.now = until;
    },
  };
}

const range = (first: number, last: number) =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index);
const through = (place: number, ids: number[]) => ids.map((id) => `${id}>${place}`);

Deno.test("a lane repeats one slow question alone, and stays with its box", () => {
  const { ask, answer, advance, sent, lane } = setUp();
  ask();
  for (let id = 2; id <= 101; id++) {
    ask();
    advance(10);
    answer(0, id);
  }
  const all = sent();
  assertEquals([all.length, all.filter((each) => each === "1>0").length, lane.place], [103, 3, 0]);
});

Deno.test("a lane repeats nothing while a long queue is answered in order", () => {
  const { ask, answer, advance, sent } = setUp();
  ask(100);
  for (let id = 1; id <= 100; id++) {
    advance(200);
    answer(0, id);
  }
  assertEquals(sent(), through(0, range(1, 100)));
});

Deno.test("a lane repeats a refused question alone, and leaves a box with queued ones only after a second", () => {
  const { ask, refuse, advance, sent, lane } = setUp();
  ask(3);
  lane.queued(0, 0);
  refuse(3);
  advance(999);
  assertEquals(sent(), through(0, [1, 2, 3, 3]));
  advance(1);
  assertEquals(sent(), through(1, [1, 2, 3]));
});

Deno.test("a lane repeats few of thousands of questions while the agent stalls", () => {
  const { ask, answer, advance, sent } = setUp();
  ask(5000);
  sent();
  advance(700);
  assertEquals(sent(), through(1, range(1, probesMin)));
  answer(0, ...range(1, 5000));
  advance(10_000);
  ask();
  assertEquals(sent(), ["5001>0"]);
});

Deno.test("a lane leaves a silent box for one that answers, and keeps the order", () => {
  const { ask, answer, advance, sent, lane, clock } = setUp();
  ask(200);
  sent();
  advance(750);
  assertEquals(sent(), [...through(1, range(1, 64)), ...through(2, range(1, 128))]);
  answer(2, ...range(1, 128));
  ask();
  assertEquals(sent(), []);
  advance(50);
  assertEquals(sent(), through(2, range(129, 201)));
  answer(2, ...range(129, 201));
  lane.followAgent(0, clock.now);
  assertEquals(lane.place, 2);
  advance(2000);
  lane.followAgent(0, clock.now);
  assertEquals(lane.place, 0);
});

Deno.test("a lane repeats its questions in order as soon as its link breaks, unless it may not", () => {
  for (const [retryMs, again] of [[250, ["1>1", "3>1"]], [Infinity, []]] as const) {
    const { ask, answer, advance, sent, lane, linked } = setUp(retryMs);
    ask(3);
    answer(0, 2);
    sent();
    linked.delete(0);
    lane.linksChanged(0);
    ask();
    advance(retryMs === Infinity ? 60_000 : 249);
    assertEquals(sent(), [...again, "4>1"]);
  }
});

Deno.test("a lane moves to the agent's box once the earlier questions are answered", () => {
  const { ask, answer, sent, lane } = setUp();
  ask(2);
  lane.followAgent(2, 0);
  ask(2);
  answer(0, 1);
  assertEquals(sent(), ["1>0", "2>0"]);
  answer(0, 2);
  assertEquals(sent(), ["3>2", "4>2"]);
});

Deno.test("a lane keeps the order while its link has no room", () => {
  const { ask, advance, sent, queue } = setUp();
  queue.room = 1;
  ask(3);
  assertEquals(sent(), ["1>0"]);
  queue.room = Infinity;
  advance(5);
  assertEquals(sent(), ["2>0", "3>0"]);
});

Deno.test("a lane that is split gives each shard its questions, and its own box", () => {
  const { ask, sent, lane, linked } = setUp();
  ask(4);
  sent();
  const [even, odd] = lane.split(2, ({ id }) => id % 2);
  linked.delete(0);
  odd?.linksChanged(0);
  assertEquals([sent(), even?.place], [["1>1", "3>1"], 0]);
});

Deno.test("a lane repeats deferred questions through its own box, and moves without waiting for them", () => {
  const { ask, defer, advance, sent, lane, clock } = setUp();
  ask(100);
  for (const ms of [250, 500, 1000, 2000, 4000, 4000]) {
    assertEquals(sent(), through(0, range(1, 100)));
    defer(0, ...range(1, 100));
    advance(ms);
  }
  sent();
  defer(0, ...range(1, 100));
  lane.followAgent(2, clock.now);
  ask();
  assertEquals(sent(), through(2, range(1, 101)));
});

Deno.test("a lane leaves a box that falls silent while a question is deferred", () => {
  const { ask, defer, advance, sent, lane } = setUp();
  ask();
  defer(0, 1);
  advance(750);
  assertEquals(sent(), ["1>0", "1>0", "1>1"]);
  defer(1, 1);
  assertEquals(lane.place, 1);
});

Deno.test("a lane sends large questions as earlier ones end, in order, and waits only so long for that", () => {
  const { ask, answer, defer, advance, sent } = setUp(Infinity);
  ask(11, "x".repeat(1 << 18));
  ask();
  assertEquals(sent(), through(0, range(1, 8)));
  answer(0, 1);
  defer(0, 2);
  advance(999);
  assertEquals(sent(), through(0, [9, 10]));
  advance(1);
  assertEquals(sent(), through(0, [11, 12]));
});

Deno.test("a lane gives a large value seconds, also if a short question behind it is late", () => {
  const { ask, advance, sent } = setUp();
  ask(1, "x".repeat(1_400_000));
  ask();
  advance(4000);
  assertEquals(sent(), through(0, [1, 2]));
  advance(1000);
  assertEquals(sent(), through(1, [1, 2]));
});

Deno.test("a lane stays with its box while a large answer is arriving", () => {
  const { ask, advance, sent, queue } = setUp();
  ask();
  queue.isTransferring = true;
  advance(20_000);
  assertEquals(sent(), ["1>0"]);
  queue.isTransferring = false;
  advance(1000);
  assertEquals(sent()[0], "1>1");
});

Deno.test("a lane waits longer for a box that works on large values, but not for ever", () => {
  const { ask, advance, sent, queue } = setUp();
  queue.isBusy = true;
  ask();
  advance(999);
  assertEquals(sent(), ["1>0"]);
  advance(1);
  assertEquals(sent(), ["1>1"]);
});

Deno.test("a lane follows its agent only when no large value is under way", () => {
  const { ask, answer, advance, sent, lane, clock } = setUp();
  ask(1, "x".repeat(1_400_000));
  lane.followAgent(1, clock.now);
  advance(1000);
  answer(0, 1);
  lane.followAgent(1, clock.now);
  assertEquals([sent(), lane.place], [["1>0"], 1]);
});
