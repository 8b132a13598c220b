// The engineer on call. She knows the code and what went wrong, reads the timeline and the
// refusals, and changes a run only by `workflow.repair` and by deploys. She names a step only if
// it failed, if its result is wrong, or if a refusal asks for it: the rest is left to Ovid. Each
// repair has the stamp of the view for which she chose it.

import { assertEquals } from "@std/assert";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { EntityView } from "../../core/messages/inspection.ts";
import { type Colleague, courseOf } from "./colleague.ts";
import { Dice } from "./dice.ts";
import { roleOf, wrongSignature } from "./outside.ts";
import { type Part, partsOf, type Program, sharedSignal } from "./program.ts";
import type { Service } from "./service.ts";

/** How a canary's operator departs from the manual. */
export type Habit =
  | "namesNothing"
  | "keepsAll"
  | "ignoresResults"
  | "cancelsByForce"
  | "staysAway"
  | "followsRun";

/** A step of the timeline. A wait has no `id`. */
interface Step {
  readonly number: number;
  readonly name: string;
  readonly role: string;
  readonly id: number | undefined;
  readonly status: string;
  readonly isWrong: boolean;
}

export class Operator {
  /** The steps that accepted repairs were told to redo, each as its role and the id of its part. */
  readonly redone: string[] = [];
  readonly refusalsThatChanged: string[] = [];
  /** The repairs that were refused as stale, although the run had not moved on. */
  readonly falseRefusals: string[] = [];
  colleague: Colleague | undefined;
  readonly reopenedChildren: string[] = [];
  /** What has happened at least once, so that a test can tell that the seeds reach it. */
  readonly marks = new Set<string>();
  /** The programs that a rollback goes back to, the next one last. */
  readonly fallbacks: Program[] = [];
  readonly #dice: Dice;
  readonly #byHand: Dice;
  #hasJustRolledBack = false;

  constructor(
    readonly service: Service,
    readonly parts: ReadonlyMap<number, Part>,
    readonly options: {
      readonly seed: number;
      readonly habit: Habit | undefined;
      tell(line: string): void;
      deploy(program: Program): void;
    },
  ) {
    this.#dice = new Dice(options.seed, "operator");
    this.#byHand = new Dice(options.seed, "by hand");
  }

  cancel(): void {
    const force = this.options.habit === "cancelsByForce";
    this.options.tell(`cancel: ${this.service.send({ type: "cancel", force }).status}`);
  }

  /** Looks at the run, and repairs it if it needs that. Just after a deploy, she may try anyway. */
  attend(isAfterDeploy: boolean): void {
    const { habit } = this.options;
    const { status, error } = this.service.status();
    if (habit === "staysAway" || status === "done" || status === "cancelled") return;
    const isAsked = status === "failed" || error.includes("another path");
    if (!isAsked && !isAfterDeploy) return;
    if (error !== "") this.options.tell(`the run is ${status}: ${error}`);
    if (habit === "namesNothing") return void this.service.send({ type: "workflow.repair" });
    const seen = this.service.view();
    const steps = stepsOf(seen);
    const wrong = habit === "ignoresResults" ? [] : steps.filter(({ isWrong }) => isWrong);
    if (status === "failed") this.#tryChildren(steps);
    if (isAsked || wrong.length > 0 || this.#dice.oneIn(2)) this.#repair(seen, steps, wrong);
  }

  /** Tries to reopen each failed child by itself, which would go behind its parent's back. */
  #tryChildren(steps: readonly Step[]): void {
    for (const { role, status, id } of steps) {
      const part = this.parts.get(id ?? 0);
      if (role !== "child" || status !== "failed" || part?.kind !== "child") continue;
      if (!part.hasOwnKey) continue;
      const message = { type: "workflow.repair", key: `parcel${id}`, redo: [1, 2, 3] };
      const { error } = this.service.send(message, "parcel");
      this.options.tell(`repair of the child: ${error ?? "accepted"}`);
      if (error === undefined) this.reopenedChildren.push(message.key);
      if (/parent has been told/.test(String(error))) this.marks.add("a child stays failed");
    }
  }

  /** Sends repairs, with more names after each refusal, until one is accepted. */
  #repair(seen: EntityView, steps: readonly Step[], wrong: readonly Step[]): void {
    const isByHand = this.colleague !== undefined && this.#byHand.oneIn(2);
    const redo = new Set([...wrong, ...isByHand ? failureWithUndos(steps) : []]);
    const keep = new Set<Step>();
    const numbers = (named: Set<Step>) => [...named].map(({ number }) => number);
    const pairs = new Map<Step, number>();
    const countNamed = () => 3 * redo.size + keep.size + pairs.size;
    for (let named = -1; named < countNamed();) {
      named = countNamed();
      const message = {
        type: "workflow.repair",
        keep: numbers(keep),
        redo: numbers(redo),
        pair: Object.fromEntries([...pairs].map(([{ number }, call]) => [number, call])),
      };
      const refusal = this.#send(message, seen);
      if (refusal === undefined && redo.size + keep.size > 0) {
        this.colleague?.chooseToo(message, seen);
      }
      if (refusal === undefined && pairs.size > 0) this.marks.add("pair");
      if (refusal === undefined) return this.#noteAccepted(keep, redo);
      const doubts = doubtsIn(refusal, steps);
      if (this.#shouldRollBack(doubts, steps)) return this.#rollBack();
      for (const [step, reason] of doubts) {
        const again = reason.includes("may have undone it")
          ? this.#ifUndone(step, redo)
          : reason.includes("ends at once if you keep it")
          ? this.#ifItsPartIsRedone(step, redo)
          : this.#stepsToRedo(step, reason, steps);
        for (const each of again) {
          redo.add(each);
          keep.delete(each);
          pairs.delete(each);
        }
        if (!redo.has(step) && isUnpaired(reason)) pairs.set(step, callOf(step, refusal));
        if (!redo.has(step)) keep.add(step);
      }
    }
  }

  #noteAccepted(keep: Set<Step>, redo: Set<Step>): void {
    this.#hasJustRolledBack = false;
    if (keep.size > 0) this.marks.add("keep");
    for (const { role, id } of redo) {
      this.redone.push(`${role} ${id}`);
      this.marks.add(`redo ${role}`);
    }
  }

  /** The step, if its input shows that one of the undos to redo has been for it. */
  #ifUndone(step: Step, redo: ReadonlySet<Step>): Step[] {
    const isUndone = [...redo].some((each) => isUndo(each) && each.id === step.id);
    this.marks.add(isUndone ? "an undone step is pointed out" : "a step before an undo is kept");
    return isUndone && this.options.habit !== "keepsAll" ? [step] : [];
  }

  /** The sleep, if it is the time limit or the grace period of a step to redo. */
  #ifItsPartIsRedone(sleep: Step, redo: ReadonlySet<Step>): Step[] {
    const isOwn = ({ role, number }: Step) =>
      (role === "warn" && number === sleep.number - 1) ||
      (role === "call" && Math.abs(number - sleep.number) === 1);
    return [...redo].some(isOwn) && this.options.habit !== "keepsAll" ? [sleep] : [];
  }

  /** The steps that must run again, given that a refusal lists this one. */
  #stepsToRedo(step: Step, reason: string, steps: readonly Step[]): Step[] {
    const { role, id, status } = step;
    if (status.startsWith("failed") || reason.includes("now needs its result")) return [step];
    if (this.options.habit === "keepsAll") return [];
    if (isUndo(step)) return steps.filter((each) => each.id === id);
    // A dropped step could stand for the one new call of its name. And a renamed activity is a new
    // step to Ovid, so she can only accept that it runs again.
    if (this.#isGone(step)) return [step];
    if (this.#isStrayWait(step, reason, steps)) return [step];
    const mayRepeat = role === "act" || (role === "child" && status.startsWith("done"));
    return mayRepeat && reason.includes("other arguments") && this.#dice.oneIn(3) ? [step] : [];
  }

  /** Whether the deployed code has no such step any more. */
  #isGone({ id, role, name }: Step): boolean {
    const part = partsOf(this.service.program).find((each) => each.id === id);
    if (part === undefined) return id !== undefined;
    return role === "act" && part.kind === "act" && part.name !== name;
  }

  /**
   * Whether `keep` might give the end of a wait that Ovid cannot place to another wait: the code has
   * dropped a part with a wait, or has a new one among the parts that have begun.
   */
  #isStrayWait({ id }: Step, reason: string, steps: readonly Step[]): boolean {
    if (id !== undefined || !reason.includes("waits here for the same")) return false;
    const hasBegun = (part: Part) => steps.some((step) => step.id === part.id);
    const groups = this.service.program.flat().map((part) => partsOf([[part]]));
    const reached = groups.slice(0, 1 + groups.findLastIndex((all) => all.some(hasBegun))).flat();
    return reached.some((part) =>
      ["grace", "approval", "race"].includes(part.kind) && !hasBegun(part)
    ) ||
      steps.some((step) => ["warn", "request", "call"].includes(step.role) && this.#isGone(step));
  }

  /** She goes back where no naming says what she means, as for the answer to a dropped request. */
  #shouldRollBack(doubts: readonly (readonly [Step, string])[], steps: readonly Step[]): boolean {
    if (this.fallbacks.length === 0 || doubts.length === 0) return false;
    const isUnclear = doubts.some(([step, reason]) => {
      const part = this.parts.get(step.id ?? 0);
      const isShared = part?.kind === "approval" && part.signal === sharedSignal;
      // A wait that followed a dropped step would follow the call that takes its place.
      const isReplaced = reason.includes("other arguments");
      return reason.includes("might take a signal") ||
        ((isShared || isReplaced) && this.#isGone(step)) ||
        this.#isStrayWait(step, reason, steps);
    });
    return isUnclear || (!this.#hasJustRolledBack && this.#dice.oneIn(10));
  }

  #rollBack(): void {
    const program = this.fallbacks.pop();
    if (program === undefined) return;
    this.marks.add("rollback");
    this.#hasJustRolledBack = true;
    this.options.deploy(program);
    this.attend(true);
  }

  /** Returns the refusal, if there is one. */
  #send(choice: AnyMessage, seen: EntityView): string | undefined {
    const { service } = this;
    const message = { ...choice, stamp: seen.stamp ?? "" };
    const before = service.view();
    const startedAt = service.now;
    const { status, error = "" } = service.send(message);
    this.options.tell(`${JSON.stringify(message)}: ${status} ${error}`);
    const refusal = String(error);
    if (!refusal.startsWith("Cannot repair")) return undefined;
    const after = service.view();
    // An alarm or an answer may also have changed the run meanwhile.
    const isQuiet = before.work.every(({ kind, nextAt = startedAt, waitsFor }) =>
      kind === "activity" || (kind === "alarm" && (nextAt > service.now || waitsFor !== undefined))
    );
    if (isQuiet) this.marks.add("a refusal is compared");
    if (isQuiet && lookOf(before) !== lookOf(after)) this.refusalsThatChanged.push(refusal);
    const isSame = courseOf(seen) === courseOf(after) && lookOf(seen) === lookOf(after);
    if (isSame && refusal.includes("has moved on")) this.falseRefusals.push(refusal);
    return refusal;
  }
}

const isUndo = ({ role }: Step): boolean => role === "undo" || role === "free";

/** What she names without being asked: a failed step and the undos after it, but not what they have undone. */
function failureWithUndos(steps: readonly Step[]): Step[] {
  const failed = steps.findIndex(({ status }) => status.startsWith("failed"));
  return steps.filter((step, at) =>
    failed >= 0 && (at === failed || (at > failed && isUndo(step)))
  );
}

const isUnpaired = (reason: string): boolean => reason.includes("which of the code's calls");

/** The call in a refusal whose input has the id of a step; 0 if no call has. */
function callOf({ id, name }: Step, refusal: string): number {
  const line = new RegExp(`^ {2}call (\\d+) \\(\\w+ ${name}\\).*"id":${id}\\b`, "m");
  return Number(line.exec(refusal)?.[1] ?? 0);
}

const lookOf = ({ state, timeline, work }: EntityView): string =>
  JSON.stringify([state, timeline, work.map(({ id }) => id).sort()]);

/** The steps that still count: one that has been redone is only history. */
function stepsOf({ timeline = [], timelineLength, previews = {} }: EntityView): Step[] {
  assertEquals(timeline.length, timelineLength);
  return timeline.flatMap(({ number, name, status }) => {
    const [kind = "", own = ""] = name.split(" ");
    const isStep = ["run", "ask", "child", "sleep", "signal"].includes(kind);
    if (!isStep || status.endsWith("redone")) return [];
    const [input = "", result = ""] = ["input", "result"].map((side) =>
      previews[`${number}.${side}`]?.text
    );
    const [, id] = /"id": ?(\d+)/.exec(input) ?? [];
    const role = kind === "run" || kind === "ask" ? roleOf(own) : kind;
    const isWrong = `${input}${result}`.includes(`"${wrongSignature}"`);
    return [{ number, name: own, role, id: id === undefined ? id : Number(id), status, isWrong }];
  });
}

/** The steps that a refusal asks about, each with its line. */
function doubtsIn(refusal: string, steps: readonly Step[]): (readonly [Step, string])[] {
  const [asked = ""] = refusal.split("\nTo ");
  const undone = /^(If|Redo) steps .* undone/m.exec(asked)?.index ?? Infinity;
  return [...asked.matchAll(/^ {2}step (\d+) (.*)$/gm)].flatMap((match) => {
    const [, number, line = ""] = match;
    const reason = match.index > undone ? `${line}: a later step may have undone it` : line;
    return steps.filter((step) => step.number === Number(number)).map((step) =>
      [step, reason] as const
    );
  });
}
