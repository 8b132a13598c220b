// The world outside the boxes: it serves activities and questions, approves requests, and keeps a
// ledger of every effect. It knows nothing of a run's state.

import { NonRetryableError } from "../../mod.ts";
import type { Defect } from "./draw.ts";
import { actNames, type Part, sharedSignal, type StepInput, tickMs } from "./program.ts";

/** One effect. All attempts with one idempotency key make it only once. */
export interface Effect extends StepInput {
  readonly key: string;
  /** The key of the run that caused it. */
  readonly run: string | undefined;
  /** The step's name; `act` for all names that an act may have. */
  readonly role: string;
  /** The step's own name and its input. */
  readonly call: string;
  readonly isQuestion: boolean;
  /** When its first attempt came, and when the first one came that had the effect. */
  readonly triedAt: number;
  readonly at: number;
  /** When its latest attempt was answered. For a request, also when its approval was accepted. */
  answeredAt?: number | undefined;
  approvedAt?: number;
}

export interface Attempt {
  readonly key: string;
  readonly run: string | undefined;
  readonly name: string;
  readonly isQuestion?: true;
  readonly input: StepInput;
}

export const wrongSignature = "wrong";
const slowMs = 11.5 * tickMs;

export const roleOf = (name: string): string =>
  [...actNames, "charge"].includes(name) ? "act" : name;

/**
 * Whether no key protects an effect from a restore. The till is restored too, so it has never served
 * a lost question. And an input with the time in it is another input afterwards.
 */
const isUnprotected = ({ isQuestion, stamp }: Effect): boolean => isQuestion || stamp !== undefined;

export class Outside {
  readonly ledger: Effect[] = [];
  /** The id of the part of each published event. */
  readonly events: number[] = [];
  /** The bug of the activities that are deployed now. */
  defect: Defect | undefined;
  /** The effects whose records a restore has lost, until the run comes to their steps again. */
  readonly #lost = new Set<Effect>();
  /** The effects that `excuseLost` has taken out of the ledger, by their calls. */
  readonly #excused = new Map<string, Effect>();
  readonly #triedAt = new Map<string, number>();

  constructor(
    readonly parts: ReadonlyMap<number, Part>,
    readonly tell: (line: string) => void,
  ) {}

  /** Begins an attempt, which has its effect at once unless it fails. `end` returns or throws. */
  begin(attempt: Attempt, now: number): { dueAt: number; end(now: number): string } {
    const { key, run, name, input, isQuestion = false } = attempt;
    const triedAt = this.#triedAt.getOrInsert(key, now);
    const error = this.#errorOf(attempt);
    const call = `${name} ${JSON.stringify(input)}`;
    // The run has come to an excused step after all, so it must use the same key.
    const excused = this.#excused.get(call);
    if (excused !== undefined) this.ledger.push(excused);
    this.#excused.delete(call);
    let effect = this.ledger.find((each) => each.key === key);
    if (effect !== undefined) this.#lost.delete(effect);
    if (effect === undefined && error === undefined) {
      effect = { ...input, key, run, role: roleOf(name), call, isQuestion, triedAt, at: now };
      this.#record(effect);
      this.tell(`  effect: ${call}`);
    } else if (triedAt === now) this.tell(`  fails: ${call}`);
    if (effect !== undefined) effect.answeredAt = undefined;
    const part = this.parts.get(input.id);
    const isSlow = ["call", "pack"].includes(name) && part && "isSlow" in part && part.isSlow;
    const isWrong = this.defect?.kind === "wrong" && this.defect.id === input.id;
    return {
      dueAt: isSlow && error === undefined ? triedAt + slowMs : now,
      end(now) {
        if (error !== undefined) throw error;
        if (effect !== undefined) effect.answeredAt = now;
        return name !== "sign" ? key : isWrong ? wrongSignature : "right";
      },
    };
  }

  /** The repetition of a lost effect that no key protects takes that effect's place. */
  #record(effect: Effect): void {
    const lost = this.#lost.values().find((each) =>
      isUnprotected(each) && each.id === effect.id && each.role === effect.role
    );
    if (lost === undefined) return void this.ledger.push(effect);
    this.#lost.delete(lost);
    this.ledger[this.ledger.indexOf(lost)] = effect;
  }

  /**
   * Returns a function to call at a restore to this moment. It forgets the later events, which the
   * till takes, and tells whether an effect is lost that must not happen again.
   */
  backUp(): () => boolean {
    const events = this.events.length;
    const known = new Set(this.ledger.filter((effect) => !this.#lost.has(effect)));
    return () => {
      this.events.length = events;
      const lost = this.ledger.filter((effect) => !known.has(effect));
      for (const effect of lost) this.#lost.add(effect);
      return !lost.every(isUnprotected);
    };
  }

  /**
   * Call this at a deploy or a cancel, which may turn a restored run away from its lost steps. Its
   * data is the same as if it had never taken them, so no system could undo them or ask about them.
   */
  excuseLost(): void {
    for (const effect of this.#lost) {
      this.tell(`  unknown to the run: ${effect.call}`);
      this.ledger.splice(this.ledger.indexOf(effect), 1);
      if (!isUnprotected(effect)) this.#excused.set(effect.call, effect);
    }
    this.#lost.clear();
  }

  /** The requests that somebody approves by now, each with the name of its signal. */
  dueApprovals(now: number): { request: Effect; signal: string }[] {
    return this.ledger.flatMap((request) => {
      const part = this.parts.get(request.id);
      if (request.role !== "request" || part?.kind !== "approval") return [];
      // Under a shared name, the answer to a repeated request would approve the next one.
      const first = this.ledger.find(({ id, role }) => id === part.id && role === "request");
      if (part.signal === sharedSignal && request !== first) return [];
      const isDue = now >= request.at + ((part.answerTicks ?? Infinity) - 0.5) * tickMs;
      return isDue && request.approvedAt === undefined ? [{ request, signal: part.signal }] : [];
    });
  }

  #errorOf({ name, input: { id, signature } }: Attempt): Error | undefined {
    const part = this.parts.get(id);
    if (signature === wrongSignature && part?.kind === "pair" && part.checksSignature) {
      return new Error("the signature is wrong");
    }
    const { defect } = this;
    // A child fails at its second step, so that it has something to undo.
    if (defect?.id !== id || ["undo", "free", "reserve", "release"].includes(name)) {
      return undefined;
    }
    if (defect.kind === "flaky") return new Error("a bug");
    return defect.kind === "fatal" ? new NonRetryableError("a bug") : undefined;
  }
}
