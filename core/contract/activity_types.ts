// The types that the code of activities gets from the definition of its agent.

import type { ActivityContext, ActivityDeclarations } from "./activity.ts";
import type { AnyMessage, DirectMessage, Protocol } from "./agent.ts";
import type { Infer, InferInput } from "../schema/schema.ts";

/**
 * The events of an agent.
 *
 * @internal
 */
export type EventOf<G> = G extends { readonly protocol: infer P extends Protocol }
  ? string extends keyof P ? AnyMessage : DirectMessage<P>
  : AnyMessage;

/**
 * The durable state of one entity, or of an agent without `keyedBy`.
 *
 * @internal
 */
export type DurableOf<G> = G extends { readonly "~state"?: { readonly durable: infer D } }
  ? D extends ReadonlyMap<string, infer Entity> ? Entity : D
  : G extends { durable(...attrs: never[]): infer D } ? D
  : unknown;

/**
 * The key of the entity that has started an activity.
 *
 * @internal
 */
export type EntityKeyOf<G> = "~keyed" extends keyof G ? string : string | undefined;

/** All that an activity gets beside its input, as in `ActivityContextOf<typeof agent>`. */
export interface ActivityContextOf<G = unknown> extends ActivityContext {
  /** The key of the entity that has asked for it, if the agent has `keyedBy`. */
  readonly key: EntityKeyOf<G>;
  /**
   * Sends a message of the agent's protocol to the subscribers of the entity, without a record. Await it to go no faster
   * than the events leave; the promise never rejects. Once the attempt has ended or was given up, it does nothing.
   *
   * @throws {NonRetryableError} at once, if the protocol refuses the event, or it is too long.
   */
  emit(event: EventOf<G>): Promise<void>;
  /** A copy of the entity's committed durable state. Rejects once the attempt has ended or was given up. */
  state(): Promise<DurableOf<G>>;
}

/** @internal */
type Functions<A extends ActivityDeclarations, C> = {
  readonly [K in keyof A]: (
    input: Infer<A[K]["input"]>,
    context: C,
  ) => InferInput<A[K]["output"]> | Promise<InferInput<A[K]["output"]>>;
};

/**
 * The code of activities by their names: the default export of the module that a grid names under `activities`. Write
 * `Activities<typeof agent>`. With `typeof agent.activities`, the context's type lacks `emit` and `state`.
 */
export type Activities<
  A extends ActivityDeclarations | { readonly activities: ActivityDeclarations } =
    ActivityDeclarations,
> = A extends ActivityDeclarations ? Functions<A, ActivityContext>
  : A extends { readonly activities: infer Declared extends ActivityDeclarations }
    ? Functions<Declared, ActivityContextOf<A>>
  : never;
