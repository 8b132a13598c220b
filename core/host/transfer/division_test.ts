import { assert, assertEquals, assertLess, assertStrictEquals } from "@std/assert";
import { z } from "zod";
import { fc } from "../../../tests/rigs/fast_check.ts";
import { ShardHosts, Surroundings } from "../../../tests/rigs/shard_hosts.ts";
import { finish } from "../../data/capture.ts";
import { defineAgent } from "../../definitions/define.ts";
import { shardOf } from "../../grid/shard.ts";
import { concerns, joinShares, shareOf, sourcesOf } from "./division.ts";
import { workRules } from "../work_rules.ts";
import { requestLimits } from "../requests/retention.ts";
import { slow } from "../../../tests/rigs/slow.ts";

const job = z.object({ key: z.string(), job: z.int() });
const ways = ["now", "alarm", "activity", "self", "other"];

/** Each step of a job leaves a mark in its entity. A question is answered at once, or after an alarm. */
const worker = defineAgent({
  type: "worker",
  keyedBy: "key",
  protocol: {
    begin: job.extend({ way: z.string(), target: z.string(), retryMs: z.number().optional() }),
    pass: job,
    passed: job,
    done: z.object({ marks: z.int() }),
  },
  requests: { begin: "done", pass: "passed" },
  asks: { pass: "passed" },
  activities: { work: { input: z.int(), output: z.string(), attempts: Infinity } },
  timers: ["own", "passed"],
  record: z.string(),
  durable: () => ({ marks: [] }),
  apply: ({ marks }, mark) => void marks.push(mark),
  on: {
    begin(state, { job, way, target, retryMs = 100 }, ctx) {
      ctx.append(`begun ${job}`);
      if (way === "now") return end(state, job, ctx);
      if (way === "alarm") return ctx.setAlarm("own", ctx.wallNow + 500, `${job}`);
      if (way === "activity") return ctx.append(`runs ${job} ${ctx.run("work", job)}`);
      const to = way === "self" ? ctx.self : ctx.self === "a" ? "b" : "a";
      const once = { retryMs: Infinity, timeoutMs: 3_600_000 };
      const options = { durable: true, ...retryMs ? { retryMs } : once };
      ctx.askTo(to, { type: "pass", key: target, job }, options);
    },
    pass(_state, { job }, ctx) {
      ctx.append(`passed ${job}`);
      if (job % 2 === 0) ctx.answer({ type: "passed", key: ctx.key, job });
      else ctx.setAlarm("passed", ctx.wallNow + 300, `${job}`);
    },
    // A late answer. It would leave an entity behind in a shard that does not have its key.
    passed: (_state, _message, ctx) => ctx.append("late"),
  },
  onAnswer: { pass: (state, [{ job }], ctx) => end(state, job, ctx) },
  onResult: {
    work(state, { value }, ctx, job) {
      ctx.append(`ran ${job} ${value}`);
      end(state, job, ctx);
    },
  },
  onTimer: {
    own: (state, ctx, job) => end(state, job, ctx),
    passed: (_state, ctx, job) => ctx.answer({ type: "passed", key: ctx.key, job: Number(job) }),
  },
});

function end({ durable }, job, ctx) {
  ctx.append(`done ${job}`);
  ctx.answer({ type: "done", marks: durable.marks.length });
}

/** Two agents, and clients that number their requests, name them by keys, or give them ids. */
class Plant {
  around = new Surroundings(["a", "b"]);
  jobs = [];
  closings = {};

  constructor(a, b) {
    this.a = new ShardHosts(this.around, "a", worker, a);
    this.b = new ShardHosts(this.around, "b", worker, b);
  }

  begin({ to = "a", key, way, target = key, client = "numbers", retryMs }) {
    const job = this.jobs.length + 1;
    const message = { type: "begin", key, job, way, target, ...retryMs === 0 && { retryMs } };
    this.jobs.push({ job, to, client, message, at: this.around.wallNow, answers: [] });
    this.send(this.jobs.at(-1));
    return this.jobs.at(-1);
  }

  send({ job, to, client, message, at }) {
    const acked = Math.min(job, ...this.open.map((each) => each.job)) - 1;
    const tag = client === "keys" ? [job, at, acked, { key: `key ${job}` }] : [job, at, acked];
    this[to].deliver(client, {
      ...message,
      ...client === "ids" ? { id: job } : { "ovid.request": tag },
    });
  }

  get open() {
    return this.jobs.filter(({ answers }) => answers.length === 0);
  }

  deliver({ from, to, message }) {
    assert(message.type !== "ovid.failed" || to !== "keys", message.why);
    if (to === "a" || to === "b") return this[to].deliver(from, message);
    const job = this.jobs[(message["ovid.answer"] ?? message.id) - 1];
    // Only a copy of a request that its client has finished with is refused.
    if (message.type === "ovid.failed") assert(job.answers.length > 0, message.why);
    if (message.type === "done") job.answers.push(message.marks);
  }

  deliverAll() {
    while (this.around.mail.length > 0) this.deliver(this.around.mail.shift());
  }

  advance(ms) {
    this.around.now += ms;
    // A step lets work become due, and the next one does it.
    for (const name of ["a", "b", "a", "b"]) this[name].wake();
  }

  endAttempt({ id, run, end }) {
    end({ type: "done", id, run, value: id });
  }

  change(name, into, skewMs) {
    const close = this.closings[name];
    this.closings[name] = close === undefined ? this[name].copy(into) : close(skewMs);
  }

  settle() {
    for (let round = 0; round < 40 && this.open.length > 0; round++) {
      this.advance(1000);
      for (const attempt of this.around.attempts.splice(0)) this.endAttempt(attempt);
      for (const job of this.open) this.send(job);
      this.deliverAll();
    }
  }

  get marks() {
    return [this.a, this.b].flatMap(({ states, into = 1 }) =>
      states.flatMap(({ durable }, shard) =>
        [...durable].flatMap(([key, { marks }]) => {
          assertEquals(shardOf(key, into), shard, `the shard of ${key}`);
          return marks;
        })
      )
    );
  }
}

const keyIn = (shard, into) =>
  Array.from({ length: 100 }, (_, at) => `k${at}`).find((key) => shardOf(key, into) === shard);

const counts = fc.constantFrom(undefined, 1, 2, 3, 4, 6);
const names = fc.constantFrom("a", "b");
const keys = fc.constantFrom("k0", "k1", "k2", "k3", "k4", "k5", "k6", 'q"\\', "");
const act = (kind, weight, fields) => ({
  weight,
  arbitrary: fc.record({ kind: fc.constant(kind), ...fields }),
});
const acts = fc.oneof(
  act("begin", 4, {
    to: names,
    key: keys,
    target: keys,
    way: fc.constantFrom(...ways),
    client: fc.constantFrom("numbers", "keys", "ids"),
  }),
  act("repeat", 2, { which: fc.nat() }),
  act("mail", 6, { which: fc.nat(), fate: fc.constantFrom("once", "once", "again", "lost") }),
  act("attempt", 1, { which: fc.nat() }),
  act("time", 1, { ms: fc.constantFrom(1, 200, 600) }),
  act("change", 3, { name: names, into: counts, skewMs: fc.constantFrom(0, -2000, 2000) }),
);

slow.test("through any changes of the shards, each request, question, alarm and activity takes effect once", () => {
  const script = fc.array(acts, { minLength: 40, maxLength: 120 });
  const property = fc.property(counts, counts, script, (a, b, script) => {
    const plant = new Plant(a, b);
    const { jobs, around: { mail, attempts } } = plant;
    for (const { kind, which, fate, ...rest } of script) {
      if (kind === "begin") plant.begin(rest);
      else if (kind === "time") plant.advance(rest.ms);
      else if (kind === "change") plant.change(rest.name, rest.into, rest.skewMs);
      else if (kind === "repeat" && jobs.length > 0) plant.send(jobs[which % jobs.length]);
      else if (kind === "attempt" && attempts.length > 0) {
        plant.endAttempt(attempts.splice(which % attempts.length, 1)[0]);
      } else if (kind === "mail" && mail.length > 0) {
        const at = which % mail.length;
        const [each] = fate === "again" ? [mail[at]] : mail.splice(at, 1);
        if (fate !== "lost") plant.deliver(each);
      }
    }
    plant.settle();
    assertEquals(plant.open, []);
    for (const job of jobs) plant.send(job);
    plant.deliverAll();
    for (const { answers, client } of jobs) {
      assertEquals(new Set(answers).size, 1);
      assert(client === "numbers" || answers.length > 1, "a repetition is answered");
    }
    const marks = plant.marks.filter((mark) => mark !== "late");
    const runs = marks.filter((mark) => mark.startsWith("runs "));
    const expected = jobs.flatMap(({ job, message: { way } }) => [
      `begun ${job}`,
      `done ${job}`,
      ...way === "self" || way === "other" ? [`passed ${job}`] : [],
    ]);
    const ran = runs.map((mark) => mark.replace("runs", "ran"));
    assertEquals(marks.sort(), [...expected, ...runs, ...ran].sort());
    // Without the random part of their keys.
    const numbers = runs.map((mark) => mark.split(" ")[2].split("-", 2).join());
    assertEquals(new Set(numbers).size, runs.length);
    for (const ledger of [...plant.a.ledgers, ...plant.b.ledgers]) {
      assertEquals(ledger?.work.size ?? 0, 0);
    }
  });
  fc.assert(property, { numRuns: 100 });
});

Deno.test("sourcesOf() names exactly the old shards that have keys of a new one", () => {
  const count = fc.integer({ min: 1, max: 12 });
  fc.assert(fc.property(count, count, fc.nat(), (from, into, any) => {
    const shard = any % into;
    const hashes = Array.from({ length: from }, (_, at) => shard + at * into);
    const sources = [...new Set(hashes.map((hash) => hash % from))].sort((a, b) => a - b);
    assertEquals(sourcesOf({ from, into, shard }), sources);
  }));
});

Deno.test("an agent without keyedBy is handed over whole", () => {
  const stored = { total: 5 };
  assertStrictEquals(finish(shareOf({}, stored, () => false)), stored);
  assert(concerns({}, '{"amount":1}', () => false));
  const division = { from: undefined, into: undefined, shard: 0 };
  assertStrictEquals(joinShares({}, [stored], division), stored);
});

Deno.test("old shards without data give an empty one", () => {
  assertEquals(joinShares(worker, [null, undefined], { from: 2, into: 1, shard: 0 }), new Map());
});

Deno.test("no shard acknowledges a question that is still open, wherever that has moved", () => {
  for (const changes of [[4], [4, 2], [3, undefined]]) {
    const plant = new Plant(2, undefined);
    plant.begin({ key: "k", way: "now" });
    // From here on, the questions are asked in a session that a later shard can go on with.
    for (const into of [1, 2]) plant.a.copy(into)();
    const begin = (shard) => plant.begin({ key: keyIn(shard, 4), way: "other" });
    const lost = begin(3);
    begin(1);
    for (const into of changes) plant.a.copy(into)();
    plant.around.mail.length = 0;
    plant.advance(1);
    begin(1);
    const others = plant.around.mail.splice(0).filter(({ message }) => message.job !== lost.job);
    for (const each of others) plant.deliver(each);
    plant.settle();
    assertEquals([plant.open, plant.around.notes.includes("request.refused")], [[], false]);
  }
});

Deno.test("a later answer finds the shard that has taken its question over, which asks only once", () => {
  const plant = new Plant(2, undefined);
  plant.begin({ key: keyIn(3, 4), way: "other", retryMs: 0 });
  plant.deliverAll();
  plant.a.copy(4)();
  for (const ms of [1, 300]) {
    plant.advance(ms);
    plant.deliverAll();
  }
  assertEquals(plant.open, []);
});

slow.test("a question that has moved is not held back, though no shard acknowledges its session", () => {
  const plant = new Plant(undefined, undefined);
  const ask = (number, acked, session) => {
    const tag = [number, 0, acked, { durable: true, ...session !== undefined && { session } }];
    plant.b.deliver("a", { type: "pass", key: "k", job: 2, "ovid.request": tag });
    // A full session also asks for a report.
    return plant.around.mail.splice(0).filter((mail) => !JSON.stringify(mail).includes("wants"))
      .length;
  };
  ask(200, 99);
  const { answers } = plant.b.ledgers[0].answers.peers.get("a ");
  while (answers.size < workRules.questionsMax) answers.set(answers.size + 1000, null);
  assertEquals([ask(300, 99), ask(300, 0, "")], [0, 1]);
});

Deno.test("a durable question takes effect once, though its sender counts as a client for a while", () => {
  for (const views of [[["b"], ["a", "b"]], [["a", "b"], ["b"]]]) {
    const plant = new Plant(undefined, undefined);
    const ask = (job, acked) => {
      const tag = [job, plant.around.wallNow, acked, { durable: true }];
      plant.b.deliver("a", { type: "pass", key: "k", job, "ovid.request": tag });
    };
    for (const names of views) {
      plant.around.names = names;
      ask(2, 1);
      ask(4, 3);
    }
    assertEquals(plant.marks, ["passed 2", "passed 4"]);
  }
});

Deno.test("receivers do not gather sessions or answers, however often the askers' shards change", () => {
  const plant = new Plant(2, 2);
  const sizes = [];
  for (let round = 0; round < 12; round++) {
    plant.a.copy(round % 2 === 0 ? 4 : 2)();
    plant.b.copy(round % 2 === 0 ? 3 : undefined)();
    for (const shard of [0, 1, 2, 3]) plant.begin({ key: keyIn(shard, 4), way: "other" });
    plant.settle();
    const { peers } = plant.b.ledgers[0].answers;
    sizes.push([peers.size, peers.values().reduce((sum, { answers }) => sum + answers.size, 0)]);
  }
  assertEquals(sizes.at(-1), sizes[3]);
});

Deno.test("idempotency keys last a day and then go, however often the shards change", () => {
  const plant = new Plant(2, undefined);
  const first = plant.begin({ key: keyIn(0, 2), way: "now", client: "keys" });
  const isKept = () =>
    plant.a.ledgers.some(({ answers: { keys } }) =>
      [...keys.recent.keys(), ...keys.older.keys()].includes(`["${first.message.key}","key 1"]`)
    );
  const kept = [];
  for (let round = 0; round < 12; round++) {
    plant.advance(requestLimits.keepMs / 4);
    // Only another entity is asked.
    plant.begin({ key: keyIn(1, 2), way: "now", client: "keys" });
    plant.a.copy(round % 2 === 0 ? 3 : 2)();
    kept.push(isKept());
  }
  assertEquals([kept[3], kept.at(-1)], [true, false]);
});

/** A ledger with one generation of sessions, or two. */
function storedWith(sessions) {
  const answers = {
    sessions: { recent: new Map(), older: new Map(), since: 0, weight: 0, last: "", ...sessions },
    keys: { recent: new Map(), older: new Map(), since: null },
    peers: new Map(),
  };
  return { "ovid.own": new Map(), "ovid.ledger": { answers, work: new Map(), last: 0 } };
}

const sessionOf = (count, horizon = 0) => ({
  floor: 0,
  highest: count,
  horizon,
  answers: new Map(Array.from({ length: count }, (_, at) => [at + 1, null])),
});

const sessionsOf = (shares) =>
  joinShares(worker, shares, { from: 2, into: 1, shard: 0 })["ovid.ledger"].answers.sessions;

Deno.test("a joined session refuses what an old shard may have forgotten, and no more", () => {
  const both = () => ["both", sessionOf(1, 5)];
  const { recent, latest } = sessionsOf([
    storedWith({ recent: new Map([both(), ["one", sessionOf(1, 5)]]), latest: [90, 0, 10] }),
    storedWith({ older: new Map([both()]), latest: [0, 80, 50] }),
  ]);
  assertEquals([recent.get("both").horizon, recent.get("one").horizon], [5, 50]);
  assertEquals(latest, [90, 80, 50]);
});

slow.test("joined sessions do not end their generation at once, unless they are too many", () => {
  const heavy = (name, share, older = new Map()) => {
    const recent = new Map([[name, sessionOf(share * requestLimits.weight)]]);
    return storedWith({ recent, older, latest: [90, 80, 10] });
  };
  const fitting = sessionsOf([heavy("a", 0.6), heavy("b", 0.6)]);
  assertLess(fitting.weight, requestLimits.weight);
  assertEquals(fitting.latest[2], 10);
  const copies = new Map([["c", sessionOf(5 * requestLimits.weight)]]);
  const { older, latest } = sessionsOf([heavy("a", 0.6, copies), heavy("b", 0.6)]);
  assertEquals([[...older.keys()], latest[2]], [["a", "b"], 80]);
});

Deno.test("joined work has its alarms first, and then its questions by their numbers", () => {
  const origin = { entity: "k" };
  const shares = [0, 1].map(() => storedWith({ latest: [0, 0, 0] }));
  shares[0]["ovid.ledger"].work.set("late", { kind: "question", number: 300, since: 1, origin });
  shares[1]["ovid.ledger"].work.set("early", { kind: "question", number: 101, since: 9, origin })
    .set("alarm", { kind: "alarm", since: 5, origin });
  const { work } = joinShares(worker, shares, { from: 2, into: 1, shard: 0 })["ovid.ledger"];
  assertEquals([...work.keys()], ["alarm", "early", "late"]);
});
