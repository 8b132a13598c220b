// Counts the attempts of pending work, for the history of a workflow's run.

import type { Retries } from "../../contract/timeline.ts";
import type { Step } from "../step.ts";
import { findWork, questionId } from "./work.ts";

/**
 * The attempts of work that is pending, or that the running handler completes; undefined if none
 * has failed before. `handle` is what `ctx.run` or `ctx.ask` has returned.
 */
export function retriesOf(step: Step, handle: string | number): Retries | undefined {
  const id = typeof handle === "number" ? questionId(handle) : handle;
  const isCompleted = step.completed === handle;
  const work = isCompleted ? step.scope?.work?.[1] : findWork(step, id);
  if (work?.error === undefined) return undefined;
  // A result that was stored beforehand is an operator's, and took no further attempt.
  const hasLastAttempt = isCompleted ? work.result === undefined : step.attempts.has(id);
  const attempts = Math.max(1, (work.failures ?? 0) + Number(hasLastAttempt));
  return { attempts, lastError: work.error };
}
