// The birth protocol as simulated agents, so that it runs on the world's network and disks. Their
// messages and output leave only when their records are durable.

import { z } from "zod";
import { gridIdOf, type nextBirthStep } from "../../agents/birth.ts";
import { defineAgent } from "../../core/definitions/define.ts";

export type BirthRule = typeof nextBirthStep;

const askMs = 20;

const roster = z.record(z.string(), z.string());
const answer = z.union([
  z.object({ disk: z.string(), roster: roster.optional() }),
  z.object({ gridId: z.string(), knowsAsker: z.boolean() }),
]);

// No answer names its question, so one may even reach a later start or a later disk of the asker.
const protocol = {
  ask: z.object({}),
  answer: z.object({ answer }),
  offer: z.object({ roster }),
};

/** What a box prints when it runs its grid. */
export interface Run {
  readonly gridId: string;
  readonly begins: boolean;
}

/** What a box does before it runs its grid, and how it answers empty boxes afterwards. */
export const starterOf = (rule: BirthRule) =>
  defineAgent({
    type: "starter",
    doc: "Decides whether its box begins or rejoins its grid, and prints that.",
    attrs: z.object({ dataBoxes: z.array(z.string()), isNew: z.boolean() }),
    protocol,
    timers: ["ask"],
    devices: ["terminal"],
    record: z.object({
      disk: z.string().optional(),
      roster: roster.optional(),
      run: z.object({ gridId: z.string(), begins: z.boolean() }).optional(),
      known: z.array(z.string()).optional(),
    }),
    durable: () => ({ disk: "", roster: undefined, run: undefined, known: [] }),
    apply: (durable, record) => void Object.assign(durable, structuredClone(record)),
    init: () => ({ answers: new Map() }),
    start({ durable }, ctx) {
      if (durable.disk === "") ctx.append({ disk: ctx.random().toString(36).slice(2) });
      if (durable.run !== undefined) print(durable.run, ctx);
      ctx.setTimer("ask", 0);
    },
    onTimer: {
      ask(state, ctx) {
        takeStep(rule, state, ctx);
        const { known } = state.durable;
        const unknown = ctx.attrs.dataBoxes.filter((box) => !known.includes(box));
        for (const box of unknown) if (box !== ctx.self) ctx.sendTo(box, { type: "ask" });
        if (unknown.length > 0) ctx.setTimer("ask", askMs);
      },
    },
    on: {
      ask({ durable: { disk, roster, run, known } }, _, ctx) {
        const answer = run === undefined
          ? { disk, ...roster && { roster: { ...roster } } }
          : { gridId: run.gridId, knowsAsker: known.includes(ctx.from) };
        ctx.reply({ type: "answer", answer });
      },
      answer(state, { answer }, ctx) {
        const { run, known } = state.durable;
        if (run === undefined) {
          state.answers.set(ctx.from, structuredClone(answer));
          takeStep(rule, state, ctx);
        } else if (answer.gridId === run.gridId && !known.includes(ctx.from)) {
          ctx.append({ known: [...known, ctx.from] });
        }
      },
      offer({ durable }, { roster }, ctx) {
        const isFree = durable.run === undefined && durable.roster === undefined;
        if (isFree && roster[ctx.self] === durable.disk) store(roster, "init", ctx);
      },
    },
  });

function takeStep(rule: BirthRule, { durable, answers }, ctx) {
  if (durable.run !== undefined) return;
  const { dataBoxes, isNew } = ctx.attrs;
  const own = { disk: durable.disk, ...durable.roster && { roster: durable.roster } };
  const step = rule({ box: ctx.self, own, dataBoxes, isNew, answers });
  if (step.type === "store") return store(step.roster, "box", ctx);
  if (step.type === "conflict") return ctx.note("birth.conflict");
  if (step.type === "begin") {
    const run = { gridId: gridIdOf(step.roster), begins: true };
    ctx.append({ run, known: [...dataBoxes] });
  } else if (step.type === "rejoin") {
    const running = [...answers.values()].filter((answer) => "gridId" in answer);
    const { gridId } = running.find(({ knowsAsker }) => knowsAsker) ?? running[0];
    ctx.append({ run: { gridId, begins: false }, known: [ctx.self] });
  } else return;
  print(durable.run, ctx);
}

function store(roster, from: "box" | "init", ctx) {
  ctx.append({ roster: { ...roster } });
  ctx.note("birth.stored", { gridId: gridIdOf(roster), from });
}

function print(run: Run, ctx) {
  ctx.output("terminal", { type: "print", text: JSON.stringify(run) });
}

/** `ovid init`: each typed line runs it once more. It gives up if a box runs. */
export const init = defineAgent({
  type: "init",
  doc: "Collects the ids of all empty disks, and offers that roster once to each box.",
  attrs: z.object({ dataBoxes: z.array(z.string()) }),
  protocol,
  timers: ["ask"],
  devices: ["terminal"],
  init: () => ({ disks: undefined as Record<string, string> | undefined }),
  onDevice: {
    terminal(state, _, ctx) {
      state.disks = {};
      ctx.setTimer("ask", 0);
    },
  },
  onTimer: {
    ask({ disks }, ctx) {
      if (disks === undefined) return;
      for (const box of ctx.attrs.dataBoxes) if (!(box in disks)) ctx.sendTo(box, { type: "ask" });
      ctx.setTimer("ask", askMs);
    },
  },
  on: {
    answer(state, { answer }, ctx) {
      if ("gridId" in answer) state.disks = undefined;
      const { disks } = state;
      if (disks === undefined) return;
      disks[ctx.from] = answer.disk;
      if (!ctx.attrs.dataBoxes.every((box) => box in disks)) return;
      for (const box of ctx.attrs.dataBoxes) {
        ctx.sendTo(box, { type: "offer", roster: { ...disks } });
      }
      state.disks = undefined;
    },
  },
});
