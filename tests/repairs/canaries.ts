// For each kind of harm, a careless operator or a broken rule that does it. The judge must catch each.

import { unlessThrown } from "../../core/error.ts";
import type { RunRecord } from "../../core/workflow/records.ts";
import { setAside } from "../../core/workflow/repair.ts";
import { isOpen } from "../../core/workflow/run.ts";
import type { Harm } from "./judge.ts";
import type { Override } from "../rigs/overriding.ts";
import { play, type PlayOptions } from "./play.ts";

export interface Canary extends PlayOptions {
  readonly bug: string;
  /** A seed that catches it, which saves the search. */
  readonly seed: number;
}

const withoutRecord = (kind: RunRecord[0]): Override => (_run, ctx) => ({
  append: (record) => record[0] === kind ? undefined : ctx.append(record),
});

const hastyAlarms: Override = (run, ctx) => ({
  setAlarm: (name, at, ...rest) =>
    ctx.setAlarm(name, name === "step" && run()?.repair ? ctx.wallNow : at, ...rest),
});

/** Has a repair redo each wait that has timed out. */
const forgottenTimeouts: Override = (run, ctx) => ({
  append(record) {
    if (record[0] !== "repaired") return ctx.append(record);
    const [kind, at, { keep, redo }] = record;
    const steps = run()?.steps ?? [];
    const timeouts = [...steps.keys()].filter((step) => steps[step]?.end?.[0] === "timed out");
    ctx.append([kind, at, { keep, redo: [...redo, ...timeouts], isForced: true }]);
  },
});

const repeatedEvents: Override = (run, ctx) => ({
  publish(event) {
    for (let left = run()?.repair ? 2 : 1; left > 0; left--) Object(ctx).sendPlain("till", event);
  },
});

const otherActivity: Override = (run, ctx) => ({
  run: (name, input) => ctx.run(run()?.repair && name === "purge" ? "quote" : name, input),
});

const notedRefusals: Override = (_run, ctx) => ({
  answer(message, request) {
    const notice = { name: "repair", status: "refused", detail: "" };
    if (String(message.error).startsWith("Cannot repair")) ctx.append(["noticed", 0, notice, 1]);
    ctx.answer(message, request);
  },
});

const alwaysMovedOn: Override = (_run, ctx) => ({
  answer(message, request) {
    const isRefusal = String(message.error).startsWith("Cannot repair");
    const error = "Cannot repair the run: it has moved on";
    ctx.answer({ ...message, ...isRefusal && { error } }, request);
  },
});

/** Goes on with the repair of an open run where Ovid would ask the operator. */
const forcedRepairs: Override = (run, ctx) => ({
  answer(message, request) {
    const refused = String(message.error).startsWith("Cannot repair") ? run() : undefined;
    if (refused !== undefined && isOpen(refused) && refused.pending === null) {
      setAside(refused, ctx, { keep: [], redo: [], isForced: true });
      ctx.setAlarm("resume", ctx.wallNow);
    }
    ctx.answer(message, request);
  },
});

export const canaries: Readonly<Record<Harm, readonly Canary[]>> = {
  "an effect twice without being named": [
    { bug: "a repair ignores its doubts", habit: "namesNothing", override: forcedRepairs, seed: 1 },
    { bug: "a stale dialog sends the present stamp", habit: "followsRun", seed: 9 },
  ],
  "a child reopened behind its parent": [
    {
      bug: "a child forgets that its parent has its failure",
      override: withoutRecord("failureTaken"),
      seed: 138,
    },
  ],
  "an event twice": [{ bug: "a repaired run repeats events", override: repeatedEvents, seed: 17 }],
  "done with an undo standing": [{
    bug: "the operator keeps an undo",
    habit: "keepsAll",
    seed: 13,
  }],
  "a step after its cleanup": [{
    bug: "the operator keeps a cleanup",
    habit: "keepsAll",
    seed: 13,
  }],
  "both branches taken": [{
    bug: "a repair forgets timeouts",
    override: forgottenTimeouts,
    seed: 48,
  }],
  "an approval for another request": [{
    bug: "a repair ignores its doubts about a request",
    habit: "namesNothing",
    override: forcedRepairs,
    seed: 190,
  }],
  "ended without its undo": [{
    bug: "the operator cancels by force",
    habit: "cancelsByForce",
    seed: 45,
  }],
  "a timeout spent": [{ bug: "a repaired run times out at once", override: hastyAlarms, seed: 6 }],
  "a stale clock": [{
    bug: "a resumed run keeps its clock",
    override: withoutRecord("resumed"),
    seed: 38,
  }],
  "a sleep skipped": [{ bug: "a repaired run wakes at once", override: hastyAlarms, seed: 9 }],
  "a wrong result stays": [{
    bug: "the operator ignores results",
    habit: "ignoresResults",
    seed: 543,
  }],
  "done with a step missing": [{
    bug: "a repaired run starts another activity",
    override: otherActivity,
    seed: 1,
  }],
  "stuck for good": [{ bug: "the operator stays away", habit: "staysAway", seed: 1 }],
  "a refusal that changed the state": [{
    bug: "a refusal leaves a notice",
    override: notedRefusals,
    seed: 1,
  }],
  "an action on a stale view": [{
    bug: "a stale dialog sends the present stamp",
    habit: "followsRun",
    seed: 9,
  }],
  "a current view refused": [{
    bug: "every refusal says that the run has moved on",
    override: alwaysMovedOn,
    seed: 1,
  }],
};

/** The first seed in which the judge finds this harm, beginning with the recorded one. */
export function seedThatCatches(harm: Harm, canary: Canary): number | undefined {
  const others = Array.from({ length: 3000 }, (_, index) => index + 1);
  // A seed counts only if it is free of that harm without the canary.
  return [canary.seed, ...others].find((seed) =>
    unlessThrown(() => play(seed, canary).harms.has(harm) && !play(seed).harms.has(harm))
  );
}
