// What a box tells a client about where its agents are, once the grid has been changed (see ../grid/change.ts) or restored.
// It says so in its hello, and again whenever it enters a stage. A box of any other grid says nothing.

import { fieldsOf } from "../data/record.ts";

/** The type of the message that has the fields of the box's hello again. */
export const movedType = "ovid.moved";

/** An agent that a client can talk to. */
export type AgentLocation = {
  readonly agent: string;
  readonly box: string;
  /** The address at which the other boxes reach that box. */
  readonly address: string;
};

/** The field `moves` of a hello. */
export type Moves = {
  /** The name of the restore that the box's data come from, if any. A restored grid counts its changes from 0 again. */
  readonly restored?: string;
  /** The number of the latest change, and the stage of it that the box runs. */
  readonly number: number;
  readonly stage: number;
  /** Whether the client's mail reaches an agent through this box. */
  readonly isHere: boolean;
  readonly places: readonly AgentLocation[];
};

/**
 * Reads the field of a message that says where agents have moved; undefined if it is missing or
 * malformed.
 */
export function readMoves(value: unknown): Moves | undefined {
  const { restored = "", number, stage, isHere, places } = fieldsOf(value);
  const isPlace = (place: unknown) =>
    ["agent", "box", "address"].every((key) => typeof fieldsOf(place)[key] === "string");
  const isValid = typeof number === "number" && typeof stage === "number" &&
    typeof restored === "string" && typeof isHere === "boolean" && Array.isArray(places) &&
    places.every(isPlace);
  return isValid ? value as Moves : undefined;
}

/** Positive if `a` is of a later stage than `b`. Any stage is later than none. */
export function compareMoves(a: Moves | undefined, b: Moves | undefined): number {
  return (a?.number ?? 0) - (b?.number ?? 0) || (a?.stage ?? 0) - (b?.stage ?? 0);
}
