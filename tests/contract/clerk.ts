// An agent that uses requests, entities, alarms, durable questions, activities and events as it is told. Each entity has a diary
// of what has taken effect for it.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../core/contract/agent.ts";
import { defineAgent } from "../../core/definitions/define.ts";

const keyed = z.object({ key: z.string() });

const quoted = keyed.extend({
  price: z.coerce.number().transform((price) => 2 * price),
  units: z.int().default(1),
});

const parts = {
  keyedBy: "key",
  protocol: {
    /** Writes a line. With `after`, only if the diary has that line. */
    write: keyed.extend({ line: z.string(), after: z.string().optional() }),
    /** Is answered by the next `release`. */
    defer: keyed,
    release: keyed,
    /** Throws. */
    refuse: keyed,
    drop: keyed,
    /** Sets the alarm with this name, or clears it. */
    wake: keyed.extend({ name: z.string(), ms: z.int().nullable() }),
    /** Asks another entity durably, and is answered once that has answered or failed. */
    consult: keyed.extend({ other: z.string(), about: z.enum(["defer", "refuse"]) }),
    /** Runs the activity, and is answered with its result. */
    work: keyed,
    /** The same with an activity that waits an hour after a failure. */
    toil: keyed,
    /** Cancels an activity. */
    abandon: keyed.extend({ run: z.string() }),
    /** Writes its message as the handler has got it. Version 2 takes no price above 10. */
    quote: quoted,
    /** A query whose answer has a line of this length. */
    fill: keyed.extend({ length: z.int() }),
    read: keyed,
    /** A query that appends. */
    scribble: keyed,
    /** A query that publishes. */
    blurt: keyed,
    /** An event: a line was written, or pending work has ended. */
    noted: z.object({ line: z.string() }),
    diary: z.object({ of: z.string(), lines: z.array(z.string()), version: z.int() }),
  },
  requests: {
    write: "diary",
    defer: "diary",
    release: "diary",
    refuse: "diary",
    drop: "diary",
    wake: "diary",
    consult: "diary",
    work: "diary",
    toil: "diary",
    abandon: "diary",
    quote: "diary",
  },
  queries: { fill: "diary", read: "diary", scribble: "diary", blurt: "diary" },
  asks: { defer: "diary", refuse: "diary" },
  activities: {
    job: { input: z.object({}), output: z.string(), attempts: Infinity, retryMsMax: 100 },
    chore: { input: z.object({}), output: z.string(), retryMs: 3_600_000, retryMsMax: 3_600_000 },
  },
  timers: ["ring"],
  record: z.object({ line: z.string(), request: z.string().optional() }),
  durable: () => ({ lines: [] as string[], request: "", version: 1 }),
} as const;

type State = StateOf<typeof parts>;
type Context = ContextOf<typeof parts>;

function answer({ durable: { lines, version } }: State, ctx: Context, request?: string): void {
  ctx.answer({ type: "diary", of: ctx.key, lines, version }, request);
}

/** The end of pending work. It throws while the diary says "jammed", and not yet "mended". */
function complete(state: State, ctx: Context, line: string): void {
  ctx.append({ line });
  ctx.publish({ type: "noted", line });
  const { lines } = state.durable;
  if (lines.includes("jammed") && !lines.includes("mended")) {
    throw new Error(`${ctx.key} is jammed`);
  }
  answer(state, ctx);
}

/** The clerk in a version. An entity that is upgraded says so in its `version`. */
export const clerkOf = (version: number) =>
  defineAgent({
    ...parts,
    type: "probe",
    version,
    protocol: {
      ...parts.protocol,
      quote: quoted.refine(({ price }) => version === 1 || price <= 20),
    },
    attrs: z.object({ colour: z.string().optional() }),
    durable: () => ({ ...parts.durable(), version }),
    upgrade: (durable) => ({ ...durable as ReturnType<typeof parts.durable>, version }),
    index: ({ lines, version: own }) => ({
      last: lines.at(-1)?.slice(0, 50),
      version: own,
      ...version === 2 && { count: lines.length },
      ...lines[0]?.startsWith("#") && { [lines[0].slice(1)]: true },
      ...lines[0] === "tagged" && { tags: lines.slice(1, -1) },
    }),
    sortable: ["last"],
    apply(durable, { line, request }) {
      durable.lines.push(line);
      durable.request = request ?? durable.request;
    },
    on: {
      write(state, { line, after }, ctx) {
        if (after === undefined || state.durable.lines.includes(after)) ctx.append({ line });
        ctx.publish({ type: "noted", line });
        answer(state, ctx);
      },
      defer: (_state, _, ctx) => ctx.append({ line: "deferred", request: ctx.request }),
      release(state, _, ctx) {
        ctx.append({ line: "released" });
        answer(state, ctx, state.durable.request);
        answer(state, ctx);
      },
      refuse(_state, _, ctx) {
        ctx.publish({ type: "noted", line: "refused" });
        throw new Error(`${ctx.key} refuses`);
      },
      drop(state, _, ctx) {
        ctx.delete();
        answer(state, ctx);
      },
      wake(state, { name, ms }, ctx) {
        if (ms === null) ctx.clearAlarm("ring", name);
        else {
          ctx.append({ line: `${name} at ${ctx.wallNow + ms}` });
          ctx.setAlarm("ring", ctx.wallNow + ms, name);
        }
        answer(state, ctx);
      },
      consult(_state, { other, about }, ctx) {
        ctx.append({ line: "asked" });
        ctx.askTo(ctx.self, { type: about, key: other }, { durable: true, retryMs: 20 });
      },
      work: (_state, _, ctx) => ctx.append({ line: `began ${ctx.run("job", {})}` }),
      toil: (_state, _, ctx) => ctx.append({ line: `began ${ctx.run("chore", {})}` }),
      abandon(state, { run }, ctx) {
        ctx.cancel(run);
        answer(state, ctx);
      },
      quote(state, { type: _, key: __, ...fields }, ctx) {
        ctx.append({ line: JSON.stringify(fields) });
        answer(state, ctx);
      },
      fill: (_state, { length }, ctx) =>
        ctx.answer({ type: "diary", of: ctx.key, lines: ["x".repeat(length)], version }),
      read: (state, _, ctx) => answer(state, ctx),
      scribble: (_state, _, ctx) => ctx.append({ line: "scribbled" }),
      blurt: (_state, _, ctx) => ctx.publish({ type: "noted", line: "blurted" }),
    },
    onAnswer: {
      defer: (state, [{ of }], ctx) => complete(state, ctx, `${of} answered`),
      refuse() {},
    },
    onFailure: { refuse: (state, _question, ctx, why) => complete(state, ctx, why) },
    onResult: {
      job: (state, result, ctx) => complete(state, ctx, result.ok ? result.value : result.error),
      chore: (state, result, ctx) => complete(state, ctx, result.ok ? result.value : result.error),
    },
    onTimer: { ring: (state, ctx, name) => complete(state, ctx, `${name} rang ${ctx.wallNow}`) },
  });

/** The types of the messages that it takes. */
export const clerkTakes = Object.keys({ ...parts.requests, ...parts.queries });
