// What `checkActivities` takes and returns.

import type { ActivityContext } from "../../core/contract/activity.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";

/** The default export of any module of activities. */
export type ActivityFunctions = {
  // The type is that of a method, whose parameters are bivariant, so that an activity may declare
  // its own agent's context.
  readonly [name: string]: { run(input: never, context: ActivityContext): unknown }["run"];
};

/** The server and the inputs for {@linkcode checkActivities}. */
export interface CheckActivitiesOptions<A extends ActivityFunctions, S> {
  /** Creates the server's state. It is called for each trial. */
  state(): S;
  /**
   * Answers a request as the real server does when nothing fails, and changes `state`. It gets the
   * calls to all hosts.
   */
  serve(state: S, request: Request): Response | Promise<Response>;
  /**
   * The activities to check, each with its inputs. Give two that the server accepts, and one that
   * it refuses.
   */
  readonly inputs: { readonly [K in keyof A]?: readonly Parameters<A[K]>[0][] };
  /**
   * The part of the state to compare, as plain data; default: all. The order within arrays does not
   * count.
   */
  effects?(state: S): unknown;
  /**
   * Returns whether a result is right, though it differs from the result without faults. By
   * default, every such result is wrong.
   */
  isTrue?(
    value: unknown,
    state: S,
    run: { readonly name: string; readonly input: unknown },
  ): boolean;
  /** The activities whose second run for an entity is meant to do nothing. */
  readonly oncePerEntity?: readonly (keyof A)[];
  /** The key of the entity; default "entity-1". */
  readonly key?: string;
  /** The state of the entity, for activities that call `context.state()`. */
  readonly durable?: unknown;
  /** The agent whose schemas check events and results; default: all are accepted. */
  readonly agent?: Pick<AgentDefinition, "type" | "protocol" | "activities">;
  /** How many faults one trial may have; default 2. */
  readonly faultsMax?: number;
}

/** What {@linkcode checkActivities} has tried. */
export interface ActivitiesSummary {
  /** How many sequences of faults were tried. */
  readonly trials: number;
  /** False if an input had over 2,000 sequences of several faults, and the rest were skipped. */
  readonly isComplete: boolean;
}
