// What an invariant is shown of its agent's requests and steps, with the types that follow from the
// agent's definition.

import type { ActivityDeclarations, ActivityResult } from "../../core/contract/activity.ts";
import type { DurableOf } from "../../core/contract/activity_types.ts";
import type { answerTypes, AnyMessage, Protocol, Received } from "../../core/contract/agent.ts";
import type { CollectionOf, RowId, RowOf } from "../../core/contract/rows.ts";
import type { StepKind, StepOutcome } from "../../core/contract/step_entries.ts";
import type { DeepReadonly } from "../../core/data/data.ts";
import type { Infer, InferInput } from "../../core/schema/schema.ts";

/** An entity, or an agent without `keyedBy`, before and after something has happened to it. */
export interface EntityStates<G = unknown> {
  /** The agent's name in the grid file. */
  readonly agent: string;
  /** The entity's key; undefined without `keyedBy`. */
  readonly key: KeyView<G>;
  /** The name of the agent or client that has sent the request, or has caused the step. */
  readonly from: string;
  /** Whether `from` is a client or a gateway. */
  readonly isFromClient: boolean;
  /** The durable state; undefined if the entity did not exist. For a workflow, a `RunView`. */
  readonly before: StateView<G>;
  /** The state afterwards. Every unchanged part, or the whole, is `===` that of `before`. */
  readonly after: StateView<G>;
  /** By collection, the entity's rows `before` and `after`. Those are `===` if no row has changed. */
  readonly rows: {
    readonly [Name in CollectionOf<G>]: {
      readonly before: RowsView<G, Name>;
      readonly after: RowsView<G, Name>;
    };
  };
}

/**
 * The rows of one entity in a collection, in the order of their ids.
 *
 * @internal
 */
export type RowsView<G, Name> = readonly {
  readonly id: RowId;
  readonly row: DeepReadonly<RowOf<G, Name>>;
}[];

/**
 * What `onRequest` gets. `request` is the request or query as its handler got it. It has either an
 * `answer`, or a `failure` with a `message` and, unless the handler has thrown, a `code`.
 */
export type AnsweredRequest<G = unknown, T extends string = string> =
  & EntityStates<G>
  & { readonly request: MessageOf<G, T> }
  & (
    | { readonly answer: AnswerOf<G, T>; readonly failure?: undefined }
    | {
      readonly answer?: undefined;
      readonly failure: { readonly code?: string; readonly message: string };
    }
  );

/**
 * What `onChange` gets: a step that has changed a durable state or rows. `handler` is named as in the
 * definition, such as `on.assign`, `onTimer.expire` or `onResult.charge`. `input` is what it got: a
 * message, a result, answers, a question without an answer, or the key of a timer.
 */
export type EntityChange<G = unknown> = EntityStates<G> & HandlerInput<G>;

/** A run of a workflow: its `status`, `input` and `steps`, and any `progress`, `output` or `error`. */
export type RunView<G = unknown> =
  & Omit<MessageOf<G, "run">, "type">
  & {
    readonly input: G extends { readonly input: infer I } ? DeepReadonly<InferInput<I>> : unknown;
    /** The steps since the run's start or latest restart, in the order in which they began. */
    readonly steps: readonly RunStepView<G>[];
  };

/**
 * A step of a run: its `name`, and any `input`, `result` or `error`. Its `kind` is `run`, `ask`,
 * `child`, `signal` or `sleep`, and its `status` is `waiting`, `done`, `failed`, `cancelled` or
 * `timed out`. A wait for a signal has the signal's fields as its result. A test of `name` gives `input` and
 * `result` their types.
 */
export type RunStepView<G = unknown> =
  & { readonly status: "waiting" | StepOutcome; readonly error?: string }
  & (ActivityStep<ActivitiesOf<G>> | OtherStepOf<G>);

/** @internal */
type OtherStepOf<G> = "~steps" extends keyof G ? NonNullable<G["~steps"]> : {
  readonly kind: Exclude<StepKind, "run">;
  readonly name: string;
  readonly input?: unknown;
  readonly result?: unknown;
};

/**
 * The types of an agent's requests and queries.
 *
 * @internal
 */
export type RequestTypeOf<G> = unknown extends G ? string : keyof AnswerTypesOf<G> & string;

/** @internal */
type ProtocolOf<G> = G extends { readonly protocol: infer P extends Protocol } ? P : Protocol;

/** @internal */
type AnswerTypesOf<G> = ProtocolOf<G> extends { readonly [answerTypes]?: infer A } ? A : unknown;

/** @internal */
type ActivitiesOf<G> = G extends { readonly activities: infer A extends ActivityDeclarations } ? A
  : ActivityDeclarations;

/** @internal */
type MessageOf<G, T> = unknown extends G ? AnyMessage
  : T extends keyof ProtocolOf<G> ? Received<ProtocolOf<G>, T>
  : never;

/** @internal */
type AnswerOf<G, T> = T extends keyof AnswerTypesOf<G> ? MessageOf<G, AnswerTypesOf<G>[T]>
  : AnyMessage;

/** @internal */
type IsKeyed<G> = G extends
  { readonly "~state"?: { readonly durable: ReadonlyMap<string, unknown> } } ? true
  : false;

/** @internal */
type KeyView<G> = IsKeyed<G> extends true ? string : string | undefined;

/** @internal */
type StateView<G> = G extends { readonly input: unknown; readonly output: unknown }
  ? RunView<G> | undefined
  : IsKeyed<G> extends true ? DeepReadonly<DurableOf<G>> | undefined
  : DeepReadonly<DurableOf<G>>;

/** @internal */
type ActivityStep<A extends ActivityDeclarations> = {
  [K in keyof A & string]: {
    readonly kind: "run";
    readonly name: K;
    readonly input: DeepReadonly<InferInput<A[K]["input"]>>;
    readonly result?: DeepReadonly<InferInput<A[K]["output"]>>;
  };
}[keyof A & string];

/** @internal */
type HandlerInput<G> =
  | {
    [T in keyof ProtocolOf<G> & string]: {
      readonly handler: `on.${T}`;
      readonly input: MessageOf<G, T>;
    };
  }[keyof ProtocolOf<G> & string]
  | {
    [K in keyof ActivitiesOf<G> & string]: {
      readonly handler: `onResult.${K}`;
      readonly input: DeepReadonly<ActivityResult<Infer<ActivitiesOf<G>[K]["output"]>>>;
    };
  }[keyof ActivitiesOf<G> & string]
  | { readonly handler: `onAnswer.${string}`; readonly input: readonly AnyMessage[] }
  | { readonly handler: `${"onTimeout" | "onFailure"}.${string}`; readonly input: AnyMessage }
  | { readonly handler: `onTimer.${string}`; readonly input: string | undefined }
  | { readonly handler: `onDevice.${string}` | "start" | "onStop"; readonly input: unknown };
