import { assert, assertEquals } from "@std/assert";
import { type LiveEvent, LiveTrace } from "./live.ts";
import { runningAt } from "./own.ts";
import { bandAt } from "./stage.ts";
import { causesOf } from "./run.ts";
import { slow } from "../../tests/rigs/slow.ts";

const [a, b] = ["127.0.0.1:1", "127.0.0.1:2"];

function rig() {
  let at = 1000;
  const live = new LiveTrace(
    "grid.json",
    { boxes: { [a]: ["ann"], [b]: ["bob", "desk/at/127.0.0.1:2"] } },
    at,
  );
  const tell = (told: Omit<LiveEvent, "at">) => live.add({ ...told, at: ++at } as LiveEvent);
  const mail = (box: string, from: string, to: string, mail = "hello", cause?: string) => {
    const id = `${at}`;
    tell({ kind: "mail", box, from, to, mail, body: `{"type":"${mail}"}`, id, cause } as LiveEvent);
    return id;
  };
  const state = (box: string, agent: string, state: unknown) =>
    tell({ kind: "state", box, agent, state: JSON.stringify(state) } as LiveEvent);
  return { live, tell, mail, state };
}

slow.test("LiveTrace: a day of messages takes no more room than its last ones, and what led to them is known", () => {
  const { live, tell, mail, state } = rig();
  for (const box of [a, b]) tell({ kind: "up", box });
  state(a, "ann", { view: 7, log: ["x"] });
  tell({ kind: "down", box: b, why: "closed" } as LiveEvent);
  let most = 0;
  for (let round = 0; round < 20_000; round++) {
    mail(a, `client${round}`, "ann");
    most = Math.max(most, live.told - live.forgotten);
  }
  const run = live.read();
  const last = run.events.length - 1;
  assert(most < 7000, `${most}`);
  assertEquals(run.events.length, live.told - live.forgotten);
  assertEquals(run.states.at("ann", last)?.state, { view: 7, log: ["x"] });
  assertEquals([bandAt(run, a, last), bandAt(run, b, last)], [undefined, "down"]);
});

Deno.test("LiveTrace: a message has the one that led to it as its cause, though others came in between", () => {
  const { live, mail } = rig();
  for (let round = 0; round < 7000; round++) mail(a, "client", "ann");
  const ask = mail(a, "visitor", "ann", "ask");
  mail(a, "client", "ann");
  const get = mail(b, "ann", "desk", "get", ask);
  mail(a, "desk", "ann", "value", get);
  mail(b, "ann", "bob", "later");
  const run = live.read();
  const textsOf = (index: number) =>
    [...causesOf(run, [index])].map((each) => run.events[each]?.text.split(" ")[4]);
  const count = run.events.length;
  assertEquals(textsOf(count - 2), ["value", "get", "ask"]);
  assertEquals(textsOf(count - 1), ["later"]);
  // The agent on several boxes has its own name on each.
  assertEquals(run.links.map((link) => link.join(" ")).sort(), [`${a} ${b}`, `${a} clients`]);
});

Deno.test("LiveTrace: a paused box is not down, and a box that is down has no state", () => {
  const { live, tell, state } = rig();
  tell({ kind: "up", box: a });
  state(a, "ann", { total: 1 });
  tell({ kind: "pause", box: a });
  tell({ kind: "down", box: a, why: "it was silent" } as LiveEvent);
  assertEquals(live.stateOf(a), "paused");
  tell({ kind: "resume", box: a });
  assertEquals(live.stateOf(a), undefined);
  tell({ kind: "down", box: a, why: "closed" } as LiveEvent);
  assertEquals(live.stateOf(a), "down");
  const run = live.read();
  assertEquals(run.states.at("ann", run.events.length - 1)?.state, null);
});

Deno.test("LiveTrace: a state that comes after the last event is news, but only once", () => {
  const { live, mail, state } = rig();
  mail(a, "client", "ann");
  const { version } = live;
  const news = [1, 1, 2].map((total) => (state(a, "ann", { total }), live.version - version));
  assertEquals(news, [1, 1, 2]);
});

/** A grid with "votes" in two shards on both boxes, without its internals. */
function votesRig() {
  const executors = {
    "votes/topic/1of2/1": a,
    "votes/topic/1of2/2": b,
    "votes/topic/2of2/1": a,
    "votes/topic/2of2/2": b,
  };
  const on = (box: string, index: number) => [
    ...[1, 2].map((shard) => `votes/topic/${shard}of2/${index}`),
    `votes/topic/1of2/r${index}of2`,
    `votes/at/${box}`,
  ];
  const homes = {
    boxes: { [a]: [...on(a, 1), "web"], [b]: on(b, 2) },
    actors: { votes: executors },
  };
  const live = new LiveTrace("grid.json", homes, 0, true);
  const mail = (box: string, from: string, to: string, message: { type: string }) =>
    live.add({
      kind: "mail",
      at: 1,
      box,
      from,
      to,
      mail: message.type,
      body: JSON.stringify(message),
      id: "",
    });
  const runs = (executor: keyof typeof executors, term: number, state: unknown) => {
    const own = JSON.stringify({ term, state, pending: [] });
    live.add({ kind: "state", at: 1, box: executors[executor], agent: executor, state: "{}", own });
  };
  const running = () => {
    const run = live.read();
    return runningAt(run, "votes", run.events.length - 1).map(({ box, state }) => [box, state]);
  };
  for (const box of [a, b]) live.add({ kind: "up", at: 1, box });
  return { live, mail, runs, running };
}

Deno.test("LiveTrace: without internals, heartbeats and subscriptions neither show nor push out the agent's messages", () => {
  const { live, mail, runs } = votesRig();
  runs("votes/topic/1of2/2", 1, {});
  runs("votes/topic/2of2/2", 1, {});
  const vote = { type: "vote", topic: "tea", "ovid.request": [1, 2, 3] };
  mail(a, "web", "votes", vote);
  mail(a, "web", "votes", { type: "ovid.subscribe" });
  const { version } = live;
  for (let beat = 0; beat < 7000; beat++) {
    mail(b, "votes/topic/1of2/r1of2", "votes/topic/1of2/r2of2", { type: "commit" });
    const state = JSON.stringify({ beat });
    live.add({ kind: "state", at: 1, box: b, agent: "votes/topic/1of2/r2of2", state });
  }
  assertEquals(live.version, version);
  const { head, events, byAgents } = live.read();
  assertEquals(head.boxes, { [a]: ["votes", "web"], [b]: ["votes"] });
  const { text, from, to } = events.at(-1) ?? {};
  assertEquals([text, from, to], ['web -> votes  vote {"topic":"tea"}', a, b]);
  assertEquals(byAgents?.boxes, ["web", "votes"]);
});

Deno.test("LiveTrace: without internals, an event is shown as it was published", () => {
  const { live, mail, runs } = votesRig();
  runs("votes/topic/1of2/2", 1, {});
  const event = { type: "counted", count: 1 };
  const message = { type: "ovid.event", shard: 0, feed: "f", count: 1, event };
  mail(a, "votes", "web", message);
  assertEquals(live.read().events.at(-1)?.text, 'votes -> web  counted {"count":1}');
});

Deno.test("runningAt(): each shard has the state of its latest executor, and none while its box is down", () => {
  const { live, runs, running } = votesRig();
  runs("votes/topic/2of2/2", 1, { count: 2 });
  runs("votes/topic/1of2/2", 4, { count: 7 });
  // This executor is cut off, and does not know that its term is over.
  runs("votes/topic/1of2/1", 3, { count: 5 });
  assertEquals(running(), [[b, { count: 7 }], [b, { count: 2 }]]);
  live.add({ kind: "down", at: 1, box: a, why: "closed" });
  live.add({ kind: "down", at: 1, box: b, why: "closed" });
  assertEquals(running(), []);
});
