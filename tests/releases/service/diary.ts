// An agent of a user that keeps a diary for each key, and writes a line when some pending work ends. The archives have
// a copy of this file, which is the one that the tests run: it stands for a program written against the release.

import { type ContextOf, defineAgent, type StateOf } from "ovid";
import { z } from "zod";

/** The generator raises it in its copy, to store an upgrade. */
const version: number = 1;

const keyed = z.object({ key: z.string() });
const job = { input: keyed, output: z.object({ id: z.string(), attempt: z.int() }) };
const dayMs = 24 * 3_600_000;

interface Diary {
  readonly lines: string[];
  /** The request that waits for `release`, or the idempotency key of the activity. */
  kept: string;
  /** Values that JSON lacks. */
  sum: bigint;
  readonly times: Set<Date>;
}

const parts = {
  protocol: {
    write: keyed.extend({ line: z.string() }),
    /** Appends nothing. */
    look: keyed,
    drop: keyed,
    /** Is answered by `release`. Before `throwsUntil`, its handler throws. */
    defer: keyed.extend({ throwsUntil: z.number().optional() }),
    release: keyed,
    /** Sets, moves or clears an alarm. The alarm's handler throws until the time in its key. */
    wake: keyed.extend({
      at: z.number().nullable(),
      throwsUntil: z.number().default(0),
      waits: z.boolean().default(false),
    }),
    /** Is answered with the result of the activity. */
    work: keyed.extend({ name: z.enum(["job", "patientJob"]) }),
    /** Asks an agent durably to `defer`, and is answered when that question ends. */
    consult: keyed.extend({
      agent: z.string(),
      other: z.string(),
      throwsUntil: z.number().optional(),
      endsAt: z.number().optional(),
    }),
    /** Sends `numbered`, always with the same id. Says whether an answer has come since the start. */
    relay: keyed.extend({ agent: z.string() }),
    numbered: keyed.extend({ id: z.int() }),
    noted: z.object({ id: z.int(), key: z.string() }),
    relayed: z.object({ isNoted: z.boolean() }),
    /** Appends a record that changes nothing, to bring on a checkpoint or a snapshot. */
    fill: keyed.extend({ records: z.int(), length: z.int() }),
    read: keyed,
    diary: z.object({ lines: z.array(z.string()), sum: z.string(), times: z.array(z.number()) }),
  },
  strict: false,
  requests: {
    write: "diary",
    look: "diary",
    drop: "diary",
    defer: "diary",
    release: "diary",
    wake: "diary",
    work: "diary",
    consult: "diary",
    relay: "relayed",
    numbered: "noted",
    fill: "diary",
  },
  queries: { read: "diary" },
  asks: { defer: "diary" },
  activities: {
    job: { ...job, timeoutMs: dayMs, retryMs: 10 },
    patientJob: { ...job, timeoutMs: dayMs, retryMs: 4 * 3_600_000, retryMsMax: dayMs },
  },
  timers: ["ring"],
  record: keyed.extend({
    line: z.string().optional(),
    kept: z.string().optional(),
    filler: z.string().optional(),
    isDropped: z.boolean().optional(),
  }),
  durable: () => ({ diaries: new Map<string, Diary>() }),
  init: () => ({ isNoted: false }),
} as const;

type State = StateOf<typeof parts>;
type Context = ContextOf<typeof parts>;
type Durable = ReturnType<typeof parts.durable>;

const newDiary = (): Diary => ({ lines: [], kept: "", sum: 0n, times: new Set() });

function answer({ durable }: State, ctx: Context, key: string, request?: string): void {
  const { lines, sum, times } = durable.diaries.get(key) ?? newDiary();
  ctx.answer({ type: "diary", lines, sum: `${sum}`, times: Array.from(times, Number) }, request);
}

function finish(state: State, ctx: Context, key: string, line: string): void {
  ctx.append({ key, line });
  answer(state, ctx, key);
}

function finishJob(
  state: State,
  result: { ok: true; value: z.infer<typeof job.output> } | { ok: false; error: string },
  ctx: Context,
  { key }: { key: string },
): void {
  if (!result.ok) return finish(state, ctx, key, result.error);
  const { id, attempt } = result.value;
  const which = id === state.durable.diaries.get(key)?.kept ? "its" : "another";
  finish(state, ctx, key, `attempt ${attempt} with ${which} key`);
}

/** With `keyedBy`, each entity has the one diary of its key. */
export const diaryAgent = (isKeyed: boolean) =>
  defineAgent({
    ...parts,
    ...isKeyed && { keyedBy: "key" },
    type: isKeyed ? "keyed" : "plain",
    version,
    upgrade(stored) {
      const durable = stored as unknown as Durable;
      for (const { lines } of durable.diaries.values()) lines.push(`upgraded to ${version}`);
      return durable;
    },
    apply({ diaries }, { key, line, kept, isDropped }) {
      if (isDropped) diaries.delete(key);
      if (line === undefined) return;
      const diary = diaries.get(key) ?? newDiary();
      diaries.set(key, diary);
      diary.lines.push(line);
      diary.kept = kept ?? diary.kept;
      diary.sum += 2n ** 60n + 1n;
      diary.times.add(new Date(diary.lines.length));
    },
    on: {
      write: (state, { key, line }, ctx) => finish(state, ctx, key, line),
      look: (state, { key }, ctx) => answer(state, ctx, key),
      read: (state, { key }, ctx) => answer(state, ctx, key),
      drop(state, { key }, ctx) {
        answer(state, ctx, key);
        if (isKeyed) ctx.delete();
        else ctx.append({ key, isDropped: true });
      },
      defer(state, { key, throwsUntil = 0 }, ctx) {
        if (ctx.wallNow < throwsUntil) throw new Error("not yet");
        if (throwsUntil > 0) return finish(state, ctx, key, "served");
        ctx.append({ key, line: "deferred", kept: ctx.request });
      },
      release(state, { key }, ctx) {
        ctx.append({ key, line: "released" });
        answer(state, ctx, key, state.durable.diaries.get(key)?.kept);
        answer(state, ctx, key);
      },
      wake(state, { key, at, throwsUntil, waits }, ctx) {
        if (at === null) ctx.clearAlarm("ring", `${throwsUntil} ${key}`);
        else ctx.setAlarm("ring", at, `${throwsUntil} ${key}`);
        ctx.append({ key, line: at === null ? "cleared" : "set" });
        if (!waits) answer(state, ctx, key);
      },
      work: (_, { key, name }, ctx) =>
        ctx.append({ key, line: "began", kept: ctx.run(name, { key }) }),
      consult(_, { key, agent, other, throwsUntil = 0, endsAt }, ctx) {
        ctx.append({ key, line: "asked" });
        const timeout = endsAt === undefined ? {} : { timeoutMs: endsAt - ctx.wallNow };
        const question = { type: "defer", key: other, throwsUntil } as const;
        ctx.askTo(agent as Context["self"], question, { durable: true, retryMs: 100, ...timeout });
      },
      relay({ isNoted }, { key, agent }, ctx) {
        ctx.sendTo(agent as Context["self"], { type: "numbered", key, id: 7 });
        ctx.answer({ type: "relayed", isNoted });
      },
      numbered(_, { key }, ctx) {
        ctx.append({ key, line: "numbered" });
        ctx.answer({ type: "noted", key });
      },
      noted: (state) => void (state.isNoted = true),
      fill(state, { key, records, length }, ctx) {
        for (let i = 0; i < records; i++) ctx.append({ key, filler: "x".repeat(length) });
        answer(state, ctx, key);
      },
    },
    onAnswer: {
      defer: (state, [{ lines }], ctx, { key }) =>
        finish(state, ctx, askerOf(key), `heard ${lines.at(-1)}`),
    },
    onTimeout: { defer: (state, { key }, ctx) => finish(state, ctx, askerOf(key), "timed out") },
    onResult: { job: finishJob, patientJob: finishJob },
    onTimer: {
      ring(state, ctx, name = "") {
        const [throwsUntil, ...words] = name.split(" ");
        if (ctx.wallNow < Number(throwsUntil)) throw new Error("not yet");
        finish(state, ctx, words.join(" "), "rang");
      },
    },
  });

/** A question is about the key "ASKER for AGENT". */
function askerOf(key: string): string {
  return key.slice(0, key.indexOf(" for "));
}
