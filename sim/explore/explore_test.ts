import {
  assert,
  assertEquals,
  assertGreater,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { z } from "zod";
import { kvsReplica } from "../../agents/course/goovid/kvs/replica.ts";
import { makeVrReplica } from "../../agents/built_in_replicas.ts";
import type { VrRules } from "../../agents/vr/rules.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { explore } from "../../tests/rigs/explore.ts";
import { withAgents } from "../../tests/rigs/with_agents.ts";
import type { Subject } from "./explore.ts";
import type { BoxStep } from "./state.ts";
import { kvsSubject } from "../scenarios/kvs/explore.ts";
import { impatientVr, vrSubject } from "../scenarios/vr/explore.ts";
import { plainGrid } from "../world/plain_grid.ts";
import { slow, verySlow } from "../../tests/rigs/slow.ts";

/** `subject`, with a judge that reports a violation as soon as `is` is true of a step. */
function reaching(subject: Subject, is: (step: BoxStep) => boolean): Subject {
  return {
    ...subject,
    seen: 0,
    judge: (_seen, step, violated) => is(step) ? violated("reached") : 0,
  };
}

const prints = ({ outputs }: BoxStep, what: string) => JSON.stringify(outputs).includes(what);

function brokenVr(rules: Partial<VrRules>): Subject {
  return withAgents(vrSubject, makeVrReplica({ rules: { ...impatientVr, ...rules } }));
}

verySlow.test("explore() goes through all of vr with one view change, and finds nothing", () => {
  const { complete, violation, states, depth } = explore(brokenVr({}));
  assertEquals([complete, violation], [true, undefined]);
  // Far fewer would mean that something never happens.
  assertGreater(states, 50_000);
  assertGreater(depth, 20);
});

verySlow.test("explore() reaches an answer in vr, before and after a view change", () => {
  const subject = brokenVr({});
  const answered = reaching(subject, (step) => prints(step, "applied"));
  assertEquals(explore(answered, { timers: 0 }).violation?.steps, 8);
  // The client has learnt of view 1 by the time it prints its result.
  const changed = reaching(
    subject,
    (step) => prints(step, "applied") && JSON.stringify([...step.to.agents]).includes('"view":1'),
  );
  assertEquals(explore(changed).violation?.what, "reached");
});

Deno.test("explore() tells the shortest story of a quorum that is too small", () => {
  const { violation } = explore(brokenVr({ quorum: (size) => Math.floor(size / 2) }));
  assert(violation !== undefined);
  assertEquals(violation.steps, 2);
  assertStringIncludes(violation.what, "r2 begins view 1 without op 1");
  const told = violation.story.slice(violation.story.indexOf("step 1"));
  // A new client numbers its life by the time of day.
  const steps = told.filter((line) => !line.startsWith("    "))
    .map((line) => line.replace(/"request":\d+/, '"request":LIFE'));
  assertEquals(steps, [
    "step 1",
    'client -> r1  request {"client":"client","session":0,"request":LIFE,"command":{"kind":"open"}}',
    "step 2",
    "r2 wakes, its clock at 157 ms",
  ]);
  assertStringIncludes(told.join("\n"), "r2 *  vr.view_change.completed");
});

slow.test("explore() finds a new primary that takes the shortest log, and no story is shorter", () => {
  const subject = brokenVr({
    chooseLog: (votes) => [...votes].sort(([, a], [, b]) => a.op - b.op)[0]?.[0],
  });
  const { violation } = explore(subject);
  assertEquals(violation?.steps, 7);
  assertEquals(explore(subject, { depth: 7 }).violation?.what, violation?.what);
  const { violation: none, complete } = explore(subject, { depth: 6 });
  assertEquals([none, complete], [undefined, false]);
  // Without a timer there is no view change, and so nothing to find.
  assertEquals(explore(subject, { timers: 0 }).violation, undefined);
});

slow.test("explore() makes a violation of a fault, such as a check that fails", () => {
  const { violation } = explore(brokenVr({ cutLog: (log) => [...log] }));
  assertStringIncludes(violation?.what ?? "", "faults: ");
  assertStringIncludes(violation?.story.at(-1) ?? "", "FAULT");
});

Deno.test("explore() goes through all of kvs with a crash, and finds a put that is executed twice", () => {
  const { complete, violation } = explore(kvsSubject);
  assertEquals([complete, violation], [true, undefined]);
  const answered = reaching(kvsSubject, (step) => prints(step, '"ok"'));
  assertEquals(explore(answered).violation?.steps, 2);
  const forgetful: AgentDefinition = {
    ...kvsReplica,
    apply: (durable, record) => kvsReplica.apply?.(durable, { ...Object(record), mark: undefined }),
  };
  const found = explore(withAgents(kvsSubject, forgetful));
  assertEquals(found.violation?.what, "the put was executed twice");
  // The retry is sent, and both requests arrive.
  assertEquals(found.violation?.steps, 3);
});

const protocol = { word: z.object({ word: z.string() }) };

/** Sends `a` and `b`, and `c` when its timer is due. */
const speaker = defineAgent({
  type: "speaker",
  doc: "Speaks.",
  protocol,
  routes: ["1"],
  timers: ["later"],
  record: z.object({ life: z.int() }),
  durable: () => ({ lives: 0 }),
  apply: (durable) => {
    durable.lives++;
  },
  init: () => ({ drawn: 0 }),
  start(state, ctx, why) {
    ctx.append({ life: 1 });
    state.drawn = ctx.random();
    if (why !== "new") return ctx.send("1", { type: "word", word: `life ${state.durable.lives}` });
    ctx.send("1", { type: "word", word: "a" });
    ctx.send("1", { type: "word", word: "b" });
    ctx.setTimer("later", 10);
  },
  on: {},
  onTimer: {
    later: (_state, ctx) => ctx.send("1", { type: "word", word: `c at ${ctx.now}` }),
  },
});

const listener = defineAgent({
  type: "listener",
  doc: "Writes down what it hears.",
  protocol,
  devices: ["terminal"],
  init: () => ({ heard: [] as string[] }),
  on: {
    word(state, { word }, ctx) {
      state.heard.push(word);
      ctx.output("terminal", { type: "print", text: state.heard.join(" ") });
    },
  },
});

function wordsOf(definitions: readonly AgentDefinition[] = [speaker, listener]): Subject {
  return {
    name: "words",
    doc: "A few words",
    grid: plainGrid({
      speaker: { type: "speaker", box: "s", routes: { "1": ["listener"] } },
      listener: { type: "listener", box: "l" },
    }),
    definitions,
    victims: ["s"],
    lines: [],
    bounds: { losses: 0, timers: 0, crashes: 0, depth: 100, states: 1000 },
    seen: 0,
    judge: () => 0,
  };
}

/** How many steps it takes until the listener has heard exactly this. */
function stepsTo(heard: string, changes: Parameters<typeof explore>[1] = {}): number | undefined {
  const subject = reaching(wordsOf(), (step) => prints(step, `"text":"${heard}"`));
  return explore(subject, changes).violation?.steps;
}

Deno.test("explore() keeps the order of messages between two boxes, unless told otherwise", () => {
  assertEquals(explore(wordsOf()).states, 3);
  assertEquals([stepsTo("a b"), stepsTo("b a")], [2, undefined]);
  assertEquals([stepsTo("b a", { reorder: true }), stepsTo("a a", { reorder: true })], [
    2,
    undefined,
  ]);
});

Deno.test("explore() loses no more messages than it may", () => {
  assertEquals([stepsTo("b"), stepsTo("b", { losses: 1 })], [undefined, 2]);
  assertEquals(stepsTo("c at 10", { losses: 1, timers: 1 }), undefined);
  assertEquals(stepsTo("c at 10", { losses: 2, timers: 1 }), 4);
});

Deno.test("explore() fires no more timers than it may, each when it is due", () => {
  assertEquals([stepsTo("a b c at 10"), stepsTo("a b c at 10", { timers: 1 })], [undefined, 4]);
});

Deno.test("explore() repeats a question when its timer is due, whichever of the two was lost", () => {
  const id = z.int();
  const talk = { question: z.object({ id }), reply: z.object({ id }) };
  const asker = defineAgent({
    type: "speaker",
    protocol: talk,
    routes: ["1"],
    devices: ["terminal"],
    asks: { question: "reply" },
    start: (_state, ctx) => void ctx.ask("1", { type: "question" }),
    on: {},
    onAnswer: { question: (_s, _a, ctx) => ctx.output("terminal", { type: "print", text: "ok" }) },
  });
  const answerer = defineAgent({
    type: "listener",
    protocol: talk,
    on: { question: (_state, { id }, ctx) => ctx.reply({ type: "reply", id }) },
  });
  const subject = reaching(wordsOf([asker, answerer]), (step) => prints(step, '"ok"'));
  assertEquals(explore(subject).violation?.steps, 2);
  const silent = { ...subject, judge: () => 0 };
  const lossy = { losses: 1, timers: 1 };
  assertEquals(explore(silent, lossy).complete, true);
  const again = reaching(subject, (step) => step.notes.some(({ event }) => event === "ask.late"));
  assertEquals([explore(again).violation, explore(again, lossy).violation?.steps], [undefined, 5]);
  // After a crash the number is another one, so that the answer to the first question is late.
  assertEquals(explore(again, { crashes: 1 }).violation?.steps, 4);
});

Deno.test("explore() crashes only victims, who keep their disks and lose their timers", () => {
  assertEquals(stepsTo("a b life 2"), undefined);
  assertEquals(stepsTo("a b life 2", { crashes: 1 }), 5);
  assertEquals(stepsTo("a b life 2 life 3", { crashes: 1 }), undefined);
  assertEquals(stepsTo("a b life 2 life 3", { crashes: 2 }), 8);
  assertEquals(stepsTo("a b life 2 c at 10", { crashes: 1, timers: 1 }), undefined);
  // The listener is no victim: it never forgets.
  assertEquals(stepsTo("life 2", { crashes: 2 }), undefined);
  const both = { ...wordsOf(), victims: ["s", "l"] };
  const forgets = reaching(both, (step) => prints(step, '"text":"b"'));
  assertEquals(explore(forgets, { crashes: 1 }).violation?.steps, 4);
});

Deno.test("explore() lets chance decide otherwise, and ends a loop that draws until it likes a number", () => {
  const moody: AgentDefinition = defineAgent({
    type: "listener",
    protocol,
    devices: ["terminal"],
    on: {
      word(_state, { word }, ctx) {
        const other = ctx.random();
        while (ctx.random() === other);
        ctx.output("terminal", { type: "print", text: `${word} ${other < 0.9}` });
      },
    },
  });
  const refuses = reaching(wordsOf([speaker, moody]), (step) => prints(step, '"b false"'));
  const usual = explore(refuses);
  assertEquals([usual.violation, usual.complete, usual.hasDrawn], [undefined, true, true]);
  const { violation } = explore(refuses, { draws: 1 });
  assertEquals(violation?.steps, 2);
  assertStringIncludes(
    violation?.story.join("\n") ?? "",
    "step 2, in which random numbers are high",
  );
  assertEquals(explore(wordsOf([speaker, listener]), { draws: 1 }).complete, true);
});

Deno.test("explore() says whether its bounds have cut it off", () => {
  const bounds = { timers: 1, crashes: 1 };
  const all = explore(wordsOf(), bounds);
  assertEquals(all.complete, true);
  assertEquals(explore(wordsOf(), { ...bounds, depth: all.depth + 1 }), all);
  assertEquals(explore(wordsOf(), { ...bounds, depth: all.depth - 1 }).complete, false);
  assertEquals(explore(wordsOf(), { ...bounds, states: all.states + 1 }), all);
  const cut = explore(wordsOf(), { ...bounds, states: all.states - 1 });
  assertEquals([cut.complete, cut.states], [false, all.states - 1]);
});

Deno.test("explore() refuses agents that depend on more than their inputs", () => {
  let count = 0;
  const fickle: AgentDefinition = { ...listener, init: () => ({ heard: [String(count++)] }) };
  assertThrows(
    () => explore(wordsOf([speaker, fickle])),
    Error,
    "Cannot explore l: the same inputs have given two states",
  );
});
