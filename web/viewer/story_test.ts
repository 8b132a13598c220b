import { assertEquals } from "@std/assert";
import { withAgentLanes } from "./lanes.ts";
import { ownTrace } from "./own.ts";
import { readRun } from "./run.ts";
import { entityEventsOf, failingStepOf, readStory, withStoryNotes } from "./story.ts";

const run = readRun({
  head: {
    ovid: "trace",
    version: 1,
    scenario: "shop",
    seed: "1",
    verdict: "safety",
    hash: "",
    boxes: { b1: ["orders", "bills"], ann: ["ann/1"] },
  },
  calls: [],
  events: [
    { kind: "mail", atUs: 1000, from: "ann", to: "b1", text: 'ann/1 -> orders  pay {"id":"x"}' },
    { kind: "append", atUs: 1000, box: "b1", text: 'bills !  append ["x",1]' },
    { kind: "append", atUs: 1000, box: "b1", text: 'orders !  append ["y",1]' },
    { kind: "crash", atUs: 2000, box: "b1", text: "b1 crashes: killed" },
  ],
}, "");

const read = (texts: readonly string[]) => readStory(run, texts.map((text) => ({ text })));

Deno.test("readStory() finds the sender, agent, key and event of each line", () => {
  const story = read([
    '  1.000  ann/1 -> orders  pay {"id":"x"}',
    "  1.000  ann/1 x  orders  pay {} (cut)",
    "  1.000  orders x     ann: pay => nothing",
    '  1.500  bills "a b"  (3 s pass) (lost) orders "c: d" answers ok => nothing',
    "  2.000  b1 crashes: killed",
  ]);
  assertEquals(story.map(({ sender, agent, key, event }) => [sender, agent, key, event]), [
    ["ann", "orders", undefined, 0],
    ["ann", "orders", undefined, 0],
    ["ann", "orders", "x", 2],
    ["orders", "bills", '"a b"', 2],
    [undefined, undefined, undefined, 3],
  ]);
});

Deno.test("readStory() finds all receivers of a lost broadcast", () => {
  const [line] = read(["  1.000  ann/1 x  orders, bills  pay {} (lost)"]);
  assertEquals([line?.sender, line?.receivers, line?.key], ["ann", ["orders", "bills"], undefined]);
});

Deno.test("a story matches its entity by agent and key", () => {
  const story = read([
    "What happened to orders x:",
    "  1.000  orders x  ann: pay => nothing",
    "  1.500  bills x   ann: pay => nothing",
  ]);
  assertEquals(failingStepOf(story), story[1]);
  assertEquals(entityEventsOf(run, story), [0, 2]);
});

Deno.test("readStory() keeps the event that a line names, though later ones have its time", () => {
  const [line] = readStory(run, [{ text: "  1.000  orders x  ann: pay => nothing", event: 0 }]);
  assertEquals(line?.event, 0);
});

Deno.test("a line whose event is hidden with the internals gets a note of its own", () => {
  const told = [{ text: "  1.000  orders x  alarm late => nothing", event: 1 }];
  const head = { ...run.head, actors: { orders: { "orders/1": "b1" } } };
  const own = readRun(ownTrace(withStoryNotes({ ...run, head }, told)), "");
  const [line] = readStory(own, told);
  assertEquals(own.events[line?.event ?? -1]?.text, "orders x  alarm late => nothing");
});

Deno.test("withAgentLanes() leaves a shared box only its own events", () => {
  const lanes = withAgentLanes(run).byAgents?.events.map(({ box, to }) => box ?? to);
  assertEquals(lanes, ["orders", "bills", "orders", "b1"]);
});
