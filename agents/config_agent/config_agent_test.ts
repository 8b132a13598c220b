// Config agents alone, on hosts that lose mail and are killed: they agree on one change, and all go through it.

import { assert, assertEquals } from "@std/assert";
import {
  boxItself,
  configAgentOn,
  configAgentType,
  entering,
  isFinished,
} from "../../core/grid/change.ts";
import { Host } from "../../core/host/host.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { readConfigAgent, relationOf, withConfigAgents } from "./on_box.ts";
import { configAgent } from "./config_agent.ts";
import { slow } from "../../tests/rigs/slow.ts";

const old = ["a", "b", "c"];
const next = ["b", "c", "d"];
const boxes = ["a", "b", "c", "d"];
const version = (fingerprint, boxes) => ({ text: "{}", fingerprint, file: "grid.json", boxes });
const changeOf = (id) => ({
  number: 1,
  id,
  from: version("old", old),
  to: version(id, next),
  earlier: [],
  ended: [],
  stages: [{ words: "add", tasks: next.map(entering) }, { words: "move", tasks: ["moved"] }],
  disks: {},
});

/** Runs two changes at once for a minute; faults end after ten seconds. Returns what each box has entered. */
function race(seed, { forgetsVotes = false, losesDisks = false, isTold = true, lost = [] } = {}) {
  const random = seededRandom(BigInt(seed));
  const grid = { file: "", agents: new Map(), boxes, plugins: new Map() };
  const disks = new Map(boxes.map((box) => [box, []]));
  const entered = new Map(boxes.map((box) => [box, []]));
  const hosts = new Map();
  let flying = [];
  let now = 0;
  let sent = 0;
  const post = (box, from, message) =>
    flying.push({ at: now + randomInteger(random, 0, 40), box, from, message });
  /** With lost disks, a box is cut off for a while once it has begun a change. */
  const isCutOff = (...ends) =>
    losesDisks && now < 5000 && ends.some((box) => box !== "b" && entered.get(box).length > 0);
  function carry(box, { appends, sends, faults }) {
    assertEquals(faults, []);
    disks.get(box).push(...appends.map(({ record }) => record));
    for (const { box: to, from, to: agent, message } of sends) {
      sent++;
      if (agent === boxItself) {
        const { change: { id }, stage } = message.progress;
        entered.get(box).push([id, stage]);
        post(box, boxItself, { type: "ovid.entered", id, stage });
        if (stage === 1 && box === "d") post(box, boxItself, { type: "ovid.done", task: "moved" });
      } else if (agent !== "user" && !isCutOff(box, to) && (now > 10_000 || random() > 0.2)) {
        post(to, from, message);
      }
    }
  }
  const imageOf = (box) => ({ snapshot: undefined, records: [...disks.get(box)] });
  function start(box, hasLostDisk = false) {
    if (hasLostDisk) disks.set(box, []);
    if (forgetsVotes) disks.set(box, disks.get(box).filter((each) => !each.includes("promised")));
    const host = new Host({
      box,
      grid: withConfigAgents(grid, { box, fingerprint: "old" }),
      definitions: new Map([[configAgentType, configAgent]]),
      seed: BigInt(randomInteger(random, 0, 1e9)),
      isClient: (id) => id === boxItself || id === "user",
      checks: true,
    });
    hosts.set(box, host);
    carry(box, host.boot(now, new Map([[configAgentOn(box), imageOf(box)]])));
    if (!hasLostDisk) return;
    // No link outlives its box.
    flying = flying.filter(({ from }) => from !== configAgentOn(box));
    const message = { type: "ovid.lostDisk", id: `${now}`, boxes: old };
    const envelope = { from: boxItself, to: configAgentOn(box), message };
    if (isTold) carry(box, host.step(now, [{ kind: "mail", envelope }]));
    flying = flying.filter((each) => each.box !== box || each.message.type !== "ovid.report");
  }
  for (const box of boxes) start(box);
  for (; now < 60_000; now += now < 20_000 ? 10 : 100) {
    if (now % 500 === 0 && now <= 11_000) {
      post("a", "user", { type: "ovid.propose", change: changeOf("x") });
      post("c", "user", { type: "ovid.propose", change: changeOf("y") });
    }
    if (lost.length > 0 && now % 100 === 0) post("b", "user", { type: "ovid.inquire", lost });
    if (now === 30_000) sent = 0;
    if (now < 10_000 && random() < 0.1) start(boxes[randomInteger(random, 0, 3)]);
    if (losesDisks && now < 3000 && random() < 0.1) start("b", true);
    const due = flying.filter(({ at }) => at <= now);
    flying = flying.filter(({ at }) => at > now);
    for (const [box, host] of hosts) {
      const inputs = due.filter((each) => each.box === box).map(({ from, message }) => (
        { kind: "mail", envelope: { from, to: configAgentOn(box), message } }
      ));
      carry(box, host.step(now, inputs));
    }
  }
  const stored = boxes.map((box) => readConfigAgent(box, imageOf(box)));
  return { entered, stored, sent };
}

const winnersOf = ({ entered }) => new Set([...entered.values()].flat().map(([id]) => id));

slow.test("config agents agree on one of two changes, finish it, and fall silent", () => {
  const winners = new Set();
  for (let seed = 1; seed <= 30; seed++) {
    const run = race(seed);
    assertEquals(winnersOf(run).size, 1, `seed ${seed}`);
    winners.add(...winnersOf(run));
    assert(run.stored.every(({ progress }) => isFinished(progress)), `seed ${seed}`);
    for (const stages of run.entered.values().map((all) => all.map(([, stage]) => stage))) {
      assertEquals(stages, stages.toSorted(), `seed ${seed}: no box goes back`);
    }
    assertEquals(run.sent, 0, `seed ${seed}`);
  }
  assertEquals(winners, new Set(["x", "y"]));
});

slow.test("canary: config agents that forget their votes let both changes begin", () => {
  const seeds = Array.from({ length: 300 }, (_, seed) => seed);
  assert(seeds.some((seed) => winnersOf(race(seed, { forgetsVotes: true })).size > 1));
});

slow.test("config agents agree on one of two changes, though a voter loses its disk again and again", () => {
  for (let seed = 1; seed <= 15; seed++) {
    const run = race(seed, { losesDisks: true });
    assertEquals(winnersOf(run).size, 1, `seed ${seed}`);
    assert(run.stored.every(({ progress }) => isFinished(progress)), `seed ${seed}`);
    assertEquals([run.sent, run.stored[1].lostDisk.isRecalled], [0, true], `seed ${seed}`);
  }
});

slow.test("canary: a voter that is not told of its lost disk lets both changes begin", () => {
  const seeds = Array.from({ length: 200 }, (_, seed) => seed + 1);
  assert(seeds.some((seed) => winnersOf(race(seed, { losesDisks: true, isTold: false })).size > 1));
});

slow.test("canary: a box that is declared lost while it runs lets both changes begin", () => {
  const seeds = Array.from({ length: 1000 }, (_, seed) => seed + 1);
  assert(seeds.some((seed) => winnersOf(race(seed, { losesDisks: true, lost: ["a"] })).size > 1));
});

function bootedHost(box, fingerprint) {
  const host = new Host({
    box,
    grid: withConfigAgents({ agents: new Map(), boxes }, { box, fingerprint }),
    definitions: new Map([[configAgentType, configAgent]]),
    seed: 1n,
    isClient: (id) => id === boxItself || id === "user",
  });
  host.boot(0);
  return host;
}

Deno.test("a box that abstains excuses only the lost boxes, and takes over the votes of the others", () => {
  const host = bootedHost("b", "old");
  const answer = (from, message) =>
    host.step(0, [{ kind: "mail", envelope: { from, to: configAgentOn("b"), message } }]).sends
      .find(({ to }) => to === from)?.message;
  const awaited = (fields) => answer("user", { type: "ovid.inquire", ...fields }).report.awaited;
  const prepare = { type: "ovid.prepare", number: 1, ballot: [9, "c"], from: "old" };
  answer(boxItself, { type: "ovid.lostDisk", id: "loss", boxes: old });
  assertEquals(awaited({ lost: ["a"] }), ["a", "c"]);

  const vote = { ballot: [3, "a"], change: changeOf("x") };
  const report = { fingerprint: "old", hasEntered: true, promised: vote.ballot, vote };
  answer(configAgentOn("c"), { type: "ovid.report", report });
  assertEquals(awaited({}), ["a"], "an earlier list of lost boxes is not kept");
  assertEquals(awaited({ lost: ["c", "d"] }), ["a"]);
  assertEquals(answer(configAgentOn("c"), prepare), undefined);

  assertEquals(awaited({ lost: ["a"] }), undefined);
  assertEquals(answer(configAgentOn("c"), prepare).vote, vote);
});

Deno.test("a box that stands by does not go back to an earlier change", () => {
  const host = bootedHost("d", "new");
  const entered = (from, message) =>
    host.step(0, [{ kind: "mail", envelope: { from, to: configAgentOn("d"), message } }]).sends
      .filter(({ to }) => to === boxItself).map(({ message }) => message.progress.stage);
  const change = { ...changeOf("third"), number: 3 };
  const news = (change, stage) => ({
    type: "ovid.progress",
    progress: { change, stage, done: [] },
  });
  assertEquals(entered("user", { type: "ovid.standBy", change }), [-1]);
  assertEquals(entered(configAgentOn("a"), news(changeOf("first"), 2)), []);
  assertEquals(entered(configAgentOn("b"), news(change, 0)), [0]);
});

Deno.test("relationOf() tells an older file from one that was edited by hand", () => {
  const change = { ...changeOf("new"), earlier: ["first"] };
  const standing = (fingerprint, stage) => relationOf(fingerprint, { change, stage, done: [] });
  assertEquals(relationOf("any", undefined), "current");
  assertEquals(
    ["first", "old", "new", "other"].map((each) => standing(each, 2)),
    ["older", "older", "current", "edited"],
  );
  assertEquals([standing("new", -1), standing("other", 1)], ["changing", "changing"]);
});
