import { assertEquals } from "@std/assert";
import { makeWorld, say } from "../../tests/sim/keeper_grid.ts";
import { agentId, type BoxId } from "../../core/id.ts";
import { causesOf } from "./causes.ts";
import type { Call } from "../checker/history.ts";
import { boxId } from "../world/plain_grid.ts";
import { formatEvent, type WorldEvent } from "../world/event.ts";

const words = Array.from({ length: 20 }, (_, index) => `<${index}>`);

/**
 * The events that led to the answers to some words, in a run with many requests and a crash of the
 * keeper's box.
 */
function causesIn(...asked: readonly string[]): string[] {
  const world = makeWorld();
  const events: WorldEvent[] = [];
  world.observe((event) => events.push(event));
  for (const [index, word] of words.entries()) world.at(10 * index, () => say(world, word));
  world.at(125, () => world.restart("b2"));
  world.runFor(300);
  const timeOf = (kind: "input" | "output", what: string) =>
    events.find((event) => event.kind === kind && formatEvent(event).includes(`speaker ${what}`))
      ?.atUs;
  const calls = asked.map((word): Call => ({
    client: "speaker",
    operation: word,
    result: word,
    invokeUs: timeOf("input", `<  line "${word}"`) ?? -1,
    returnUs: timeOf("output", `>  print "keeper ${word}"`),
  }));
  const boxes = new Map([...world.grid.agents.values()].map(({ id, box }) => [String(id), box]));
  return wordsOf(causesOf(calls, [], events, (agent) => boxes.get(agent)));
}

function wordsOf(events: readonly WorldEvent[]): string[] {
  return events.map((event) => formatEvent(event).slice(14).replace(/ \(sent .*/, ""));
}

const behind = (word: string) => [
  `speaker <  line "${word}"`,
  `speaker -> keeper  say {"word":"${word}"}`,
  `keeper !  append "${word}"`,
  "b2 synced 1 record",
  `keeper -> speaker  heard {"word":"${word}"}`,
  `speaker >  print "keeper ${word}"`,
];

Deno.test("causesOf() follows an answer over the disk that it waited for to where it was asked for", () => {
  assertEquals(causesIn("<5>"), behind("<5>"));
});

Deno.test("causesOf() shows crashes and starts between two answers, and none before or after them", () => {
  const crash = ["b2 crashes: its power fails", "b2 starts with 13 records"];
  assertEquals(causesIn("<15>", "<10>"), [...behind("<10>"), ...crash, ...behind("<15>")]);
  assertEquals(causesIn("<2>", "<5>"), [...behind("<2>"), ...behind("<5>")]);
});

Deno.test("causesOf() shows what other calls changed, though their answers were lost", () => {
  const world = makeWorld();
  const events: WorldEvent[] = [];
  world.observe((event) => events.push(event));
  // The second time it is only sent again; "aside" changes nothing.
  for (const [index, word] of ["<1>", "<1>", "aside", "<2>"].entries()) {
    world.at(10 * index, () => say(world, word));
  }
  world.at(0, () => world.cut("b2", "b1", { oneWay: true }));
  world.runFor(100);
  const [first = 0, , aside = 0] = events.flatMap(({ kind, atUs }) => kind === "input" ? atUs : []);
  const unanswered = (operation: string, invokeUs: number): Call => ({
    ...{ client: "speaker", operation, invokeUs },
    ...{ result: undefined, returnUs: undefined },
  });
  const others = [unanswered("<1>", first), unanswered("aside", aside)];
  const taken = [
    'speaker <  line "<1>"',
    'speaker -> keeper  say {"word":"<1>"}',
    'keeper !  append "<1>"',
    'keeper x  speaker  heard {"word":"<1>"} (cut)',
  ];
  assertEquals(wordsOf(causesOf([], others, events, () => undefined)), [...taken, ...taken]);
});

Deno.test("causesOf() shows a request that is repeated to another agent", () => {
  const [client, n1, n2] = ["client", "n1", "n2"].map(boxId);
  if (client === undefined || n1 === undefined || n2 === undefined) throw new Error("no boxes");
  const put = (to: string, atUs: number): WorldEvent => ({
    ...{ kind: "input", atUs, box: client, agent: agentId("client") },
    event: { device: "terminal", event: { type: "line", text: `${to} put {"id":1}` } },
  });
  const mail = (to: BoxId, sentAtUs: number): WorldEvent => ({
    ...{ kind: "mail", from: client, to, sentAtUs, atUs: sentAtUs + 1, fate: "delivered" },
    envelope: { from: agentId("client"), to: agentId(to), message: { type: "put", id: 1 } },
  });
  const events = [put("n1", 0), mail(n1, 0), put("n2", 100), mail(n2, 100)];
  const call = { client: "client", operation: "put", invokeUs: 0 };
  const found = causesOf([], [{ ...call, result: undefined, returnUs: undefined }], events, boxId);
  assertEquals(found, events);
});
