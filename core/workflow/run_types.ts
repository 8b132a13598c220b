// Types that follow from a workflow's definition: its steps as invariants see them, and the mistakes in its `run`.

import type { AnswerAt, QuestionAt, ServedAt } from "../contract/calls.ts";
import type { Protocol, Question, Received } from "../contract/message.ts";
import type { PartOf, Returning, Says, ValueMistake } from "../contract/mistakes.ts";
import type { StepKind } from "../contract/step_entries.ts";
import type { DeepReadonly } from "../data/data.ts";
import type { InferInput } from "../schema/schema.ts";

/** @internal */
interface Step<Kind, Name, Input, Result> {
  readonly kind: Kind;
  readonly name: Name;
  readonly input?: Input;
  readonly result?: Result;
}

/** @internal */
type Sent<S> = DeepReadonly<InferInput<S>>;

/**
 * All steps that a workflow can take besides its activities. Each has a literal name, so that a test of the name alone
 * gives a step its types. A child is cancelled by the question `childTypes.cancel`.
 *
 * @internal
 */
export type OtherStep<Sig, P extends Protocol, Q, C, Cl> =
  | Step<"sleep", "", unknown, unknown>
  | { [K in keyof Sig]: Step<"signal", K, unknown, Sent<Sig[K]>> }[keyof Sig]
  | {
    [K in keyof C]:
      | Step<"child", K, Sent<PartOf<C[K], "input">>, Sent<PartOf<C[K], "output">>>
      | Step<"ask", "workflow.cancel", unknown, unknown>;
  }[keyof C]
  | {
    [K in keyof Q & keyof P]: Step<"ask", K, Question<P, K>, Received<P, Q[K] & keyof P>>;
  }[keyof Q & keyof P]
  | {
    [N in keyof Cl]:
      | Step<Extract<StepKind, "list" | "count" | "countBy" | "sum">, N, unknown, unknown>
      | {
        [K in ServedAt<Cl, N>]: Step<"ask", K, QuestionAt<Cl, N, K>, AnswerAt<Cl, N, K>>;
      }[ServedAt<Cl, N>];
  }[keyof Cl];

/**
 * The mistake of a `run` that may yield `Yielded` and return `Output` or `Restart`; see `Checked`.
 *
 * @internal
 */
export type RunMistake<Written, Yielded, Output, Restart> = [PartOf<Written, "run">] extends
  [Returning<infer Result>]
  ? [Result] extends [Generator<Yielded, Output | Restart, unknown>] ? object
  : [Result] extends [Generator<infer Steps, infer Value, never>]
    ? [Steps] extends [Yielded] ? ValueMistake<Exclude<Value, Restart>, Output, "The output">
    : Says<"A step needs yield* with its star">
  : Says<"A workflow is a generator. Write *run, without async">
  : object;
