// Draws steps, deletions, failures, retries and compactions. The model knows no marks: at each
// compaction it reads from the history of steps which failed activities must be erased.

import { assert, assertEquals, AssertionError, assertThrows } from "@std/assert";
import { z } from "zod";
import { testSeed } from "../../../tests/rigs/seed.ts";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { pick, randomInteger, seededRandom } from "../../random.ts";

const activity = { input: z.string(), output: z.null(), concurrency: 1000 };

/** One run of a handler. `cause` is the step that began the work whose outcome it handles. */
type Step = { key: string; acts: string[]; cause?: Step; isDetached: boolean };

/** `call` has no handler, so its failures can be retried. `other` has one. */
type Job = { name: string; step: Step; hasFailed: boolean; isOld?: boolean };

type Rewrite = (record: string) => string;

/** The records as 0.5.0 wrote them. */
const asOld: Rewrite = (record) =>
  record.replace(',"outlivesEntity":false', "").replace(
    '"outlivesEntity":true',
    '"isErasable":true',
  );

/** Plays one history, and returns the verdicts that it has met. */
function play(seed: number, bug?: Rewrite): string[] {
  const random = seededRandom(BigInt(seed));
  const steps: Step[] = [];
  const jobs = new Map<string, Job>();
  const running = new Map();
  const met: string[] = [];
  /** The acts of the next handler of an outcome. */
  let planned: string[] = [];
  const handler = (ctx) => {
    for (const [act, given] of planned.map((each) => each.split(":"))) {
      if (act === "delete") ctx.delete();
      else if (act === "note") ctx.append(given);
      else ctx.run(act, given);
    }
  };
  const define = () =>
    accountOf({
      activities: { call: activity, other: activity },
      onResult: { other: (_state, _result, ctx) => handler(ctx) },
      onTimer: { bell: (_state, ctx) => handler(ctx) },
    });
  const agent = new Accounts(define(), seed % 2 === 0 ? null : {});
  const restart = (rewrite: Rewrite = (record) => record) => {
    agent.image.records = agent.image.records.map(rewrite);
    agent.restart(define());
  };

  function drawStep(key: string, cause?: Step, isOld = false): Step {
    // An old record does not say whether the deleting step began its work.
    const isDetached = cause !== undefined &&
      (cause.isDetached || isDeletedBetween(cause) || (isOld && survives(cause)));
    const step: Step = { key, acts: [], cause, isDetached };
    for (let left = randomInteger(random, 1, 3); left > 0; left--) {
      const name = pick(random, ["note", "delete", "call", "call", "other"]);
      const input = `job ${steps.length} ${left}`;
      step.acts.push(`${name}:${input}`);
      if (name === "call" || name === "other") jobs.set(input, { name, step, hasFailed: false });
    }
    steps.push(step);
    planned = step.acts;
    return step;
  }

  const deletes = ({ acts, isDetached }: Step) =>
    !isDetached && acts.some((act) => act.startsWith("delete"));
  const isDeletedBetween = (from: Step, to?: Step) =>
    steps.slice(steps.indexOf(from) + 1, to && steps.indexOf(to))
      .some((step) => step.key === from.key && deletes(step));
  const survives = (step: Step): boolean =>
    deletes(step) ||
    (step.cause !== undefined && (survives(step.cause) || isDeletedBetween(step.cause, step)));
  const isStored = (key: string) =>
    steps.filter((step) => step.key === key && !step.isDetached).flatMap(({ acts }) => acts)
      .findLast((act) => /^(note|delete)/.test(act))?.startsWith("note");
  const mustGo = ({ name, step, isOld }: Job) =>
    !isStored(step.key) &&
    (isOld
      ? name === "other" && (survives(step) || isDeletedBetween(step))
      : !survives(step) && isDeletedBetween(step));

  const ids = new Map<string, string>();
  const inputsOfFailed = () => [...jobs].filter(([, job]) => job.hasFailed).map(([input]) => input);
  const operations = {
    request() {
      const { key, acts } = drawStep(pick(random, ["ann", "bob"]));
      agent.act(key, ...acts);
    },
    alarm() {
      const step = drawStep(pick(random, ["ann", "bob"]));
      agent.act(step.key, ...step.acts, "alarm:5");
      drawStep(step.key, step);
      agent.advance(10);
    },
    end() {
      const input = pick(random, [...running.keys()]);
      if (input === undefined) return;
      const [job, { id, run }] = [jobs.get(input), running.get(input)];
      running.delete(input);
      job.hasFailed = random() < 0.8;
      if (!job.hasFailed) jobs.delete(input);
      if (job.name === "other") drawStep(job.step.key, job.step, job.isOld);
      agent.end(
        job.hasFailed
          ? { type: "failed", id, run, error: "down", isFinal: true }
          : { type: "done", id, run, value: null },
      );
    },
    repair() {
      const input = pick(random, inputsOfFailed());
      if (input === undefined) return;
      const action = jobs.get(input).name === "call" && random() < 0.7 ? "retry" : "cancel";
      assertEquals(agent.inspect("work", { action, work: ids.get(input) }).why, undefined);
      if (action === "retry") jobs.get(input).hasFailed = false;
      else jobs.delete(input);
    },
    compact() {
      const failed = inputsOfFailed();
      const gone = failed.filter((input) => mustGo(jobs.get(input)));
      for (const input of gone) jobs.delete(input);
      const { failures } = agent.pass("expire", agent.wallNow, `${random()}`);
      const listed = agent.inspect("failing", { limit: 100 }).items.filter(({ key }) => key !== "");
      assertEquals(
        listed.map(({ id }) => id).sort(),
        inputsOfFailed().map((input) => ids.get(input)).sort(),
        `seed ${seed}`,
      );
      const counted = failures.flatMap(({ verdict, count }) => Array(count).fill(verdict));
      const erased = counted.filter((verdict) => verdict === "erased");
      assertEquals([counted.length, erased.length], [failed.length, gone.length], `seed ${seed}`);
      met.push(...counted);
    },
  };

  const { request, alarm, end, repair, compact } = operations;
  const restartsAt = randomInteger(random, 0, 40);
  for (let round = 0; round < 40; round++) {
    if (round === restartsAt) {
      const isUpgrade = bug === undefined && random() < 0.5;
      restart(isUpgrade ? asOld : bug);
      if (isUpgrade) { for (const job of jobs.values()) job.isOld = true; }
    } else pick(random, [request, request, alarm, end, end, end, end, repair, compact])();
    agent.advance(1);
    for (const start of agent.started()) {
      running.set(start.input, start);
      ids.set(start.input, start.id);
    }
  }
  compact();
  assertEquals(agent.errors, []);
  return met;
}

const seeds = Array.from({ length: 60 }, (_, at) => testSeed * 1000 + at);

Deno.test("a compaction erases and counts just the failed activities that a model names", () => {
  const met = new Set(seeds.flatMap((seed) => play(seed)));
  assertEquals(met, new Set(["erased", "outlives", "inUse", "unknown", "notAbandoned"]));
});

const canaries: Record<string, Rewrite> = {
  "abandons its own work": (record) =>
    record.replace('"outlivesEntity":true', '"outlivesEntity":false,"isErasable":true'),
  "abandons nothing": (record) => record.replace('"isErasable":true', '"isErasable":null'),
};

for (const [what, bug] of Object.entries(canaries)) {
  Deno.test(`the model catches a deletion that ${what}`, () => {
    const error = assertThrows(() => seeds.forEach((seed) => play(seed, bug)), AssertionError);
    assert(error.message.includes("seed"), error.message);
  });
}
