// A machine that can be replicated: deterministic, and on plain data. Protocols carry its operations and results
// without looking into them.

import type { Data, Json } from "../../core/data/data.ts";
import type { ReplicaStore } from "../../core/host/store/replica_store.ts";
import { quickCheck } from "../../core/schema/quick_check.ts";
import { type Schema, validate } from "../../core/schema/schema.ts";
import { type OptionTable, requireOptions } from "../../core/text/option_table.ts";

/**
 * A deterministic machine with states `S`, operations `Op` and results `Result`. Give it to
 * {@linkcode defineMachine}. Operations and results are JSON; the state is plain data, and is its own snapshot.
 */
export interface Machine<S, Op, Result> {
  /** The name by which a grid asks for it. */
  readonly name: string;
  /** What the machine keeps, in one sentence. */
  readonly doc: string;
  /**
   * The version of its rules, from 1, which is the default. Raise it whenever an operation gets another effect or result.
   * Every group begins at version 1, and logs each step to a later one once all of its members have that code.
   */
  readonly version?: number;
  /** The schema of operations. Every replica trusts that the operations in the log have passed it. */
  readonly operation: Schema<Op>;
  /** The schema of results, for programs that ask the machine. */
  readonly result: Schema<Result>;
  /** The state before the first operation, at version 1. It must be the same on every replica. */
  initial(): S;
  /**
   * Executes an operation, changing `state` in place. The same state and operation must give the same new state and
   * result on every machine at any time: no clock, no random numbers, no exceptions.
   *
   * @param version The group's version at this position of its log; 1 if it is left out. Follow the rules of that
   * version: old logs are executed again at each start.
   */
  apply(state: S, operation: Op, version?: number): Result;
  /** Changes `state` in place from version `from` to the next one. As deterministic as `apply`. */
  upgrade?(state: S, from: number): void;
  /**
   * Whether all replicas must have this same state, so that they compare digests of it; default: always.
   *
   * @internal
   */
  isComparable?(state: S, version: number): boolean;
  /** Whether the operation leaves every state as it is, so that it need not be in the log. */
  isRead(operation: Op): boolean;
  /** The only part of the state that the operation concerns. Histories are checked part by part. */
  key?(operation: Op): string;
  /** Only for the journal of an agent on several boxes, which keeps its version itself. */
  readonly journal?: JournalVersions<S, Op>;
}

const machineOptions: OptionTable<Machine<unknown, unknown, unknown>> = {
  name: true,
  doc: true,
  version: true,
  operation: true,
  result: true,
  initial: true,
  apply: true,
  upgrade: true,
  isComparable: true,
  isRead: true,
  key: true,
  journal: true,
};

/**
 * What a group asks the journal of an agent about versions.
 *
 * @internal
 */
export interface JournalVersions<S, Op> {
  /** The group's version; undefined before the first executor has begun. */
  agreed(state: S): number | undefined;
  /** The newest version of anything in the state. */
  held(state: S): number;
  /** The version of the code that has written an operation, if older code cannot go on after it; otherwise 1. */
  writer(operation: Op): number;
  /** The part of the state that is the same on all replicas; undefined while this one has a form of its own. */
  shared(state: S): Data;
  /** The stored format that the group has logged; 3 stands for the earlier ones too. It never falls. */
  format(state: S): number;
  /** The stored format that this replica's code wants the group to have. */
  readonly wantedFormat: number;
  /** Whether the log has raised the version of this very object, since it was read from a snapshot. */
  wasUpgraded?(state: S): boolean;
  /** Brings a state that was read from the disk to the version of the code, or throws. */
  open(state: S): void;
  /** How many records the stores have; undefined while all data are in the state. */
  position?(state: S): number | undefined;
  /** The same machine for a replica with this store. */
  on?(store: ReplicaStore): AnyMachine;
}

/** A machine whose types are erased, as protocols hold it. Only {@linkcode defineMachine} makes one. */
export type AnyMachine = Machine<Data, Json, Json>;

/**
 * Makes a machine from its definition.
 *
 * @example A machine that remembers the largest number it was told.
 * ```ts
 * import { defineMachine } from "ovid/replicate";
 * import { z } from "zod";
 *
 * export const largest = defineMachine({
 *   name: "largest",
 *   doc: "The largest number so far.",
 *   operation: z.object({ kind: z.literal("tell"), number: z.int() }),
 *   result: z.object({ largest: z.int() }),
 *   initial: () => ({ largest: 0 }),
 *   apply(state, { number }) {
 *     state.largest = Math.max(state.largest, number);
 *     return { largest: state.largest };
 *   },
 *   isRead: () => false,
 * });
 * ```
 */
export function defineMachine<S, Op, Result>(machine: Machine<S, Op, Result>): AnyMachine {
  const { name, version = 1 } = machine;
  requireOptions(`define machine ${name}`, machine, machineOptions);
  if (!Number.isSafeInteger(version) || version < 1) {
    throw new TypeError(
      `Cannot define machine ${name}: version is ${version}, expected a whole number from 1`,
    );
  }
  // The only place where the types of a machine are erased. This is safe: operations are checked against their schema
  // before they enter a log, and states come only from `initial` and `apply`.
  return Object.freeze(machine) as unknown as AnyMachine;
}

/** Whether something is an operation of a machine. */
export function isOperation({ operation: schema }: AnyMachine, value: Json): boolean {
  return quickCheck(schema)(value) || validate(schema, value).ok;
}

/** Machines by the names that grids give them. */
export type Machines = ReadonlyMap<string, AnyMachine>;
