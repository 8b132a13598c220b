// The code of a simulated box before and after an upgrade, and the checks that the new code reads
// the old code's data correctly.

import { NewerDataError } from "../../agents/group/leader/versions.ts";
import { finish } from "../../core/data/capture.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { messageOf } from "../../core/error.ts";
import { agentsOf, type Grid } from "../../core/grid/grid.ts";
import { hasRecordsToApply } from "../../core/host/store/open.ts";
import type { Stores } from "../../core/store.ts";
import { Host } from "../../core/host/host.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { findNaN, nanError } from "../../core/host/records/stored_state.ts";
import { differenceOf } from "../../core/text/difference.ts";
import type { StackOf } from "./thrown.ts";
import { recordedWhole } from "../../core/schema/updates/updates.ts";
import { RunFailure } from "./failure.ts";

/** The grids and definitions that a box runs. */
export interface Code {
  /** The grid for the box's first start. */
  readonly grid: Grid;
  /** The grid for every start but the first. */
  readonly laterGrid: Grid;
  /** The definitions by the names that these grids have for them. */
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
}

/**
 * The code that an upgrade replaces. Its grids have the same agents on the same boxes as the new
 * ones.
 */
export interface OldCode extends Code {
  /** The boxes that start with the old code. */
  readonly boxes: readonly string[];
  /** See `WorldOptions.stackOf`. */
  readonly stackOf?: StackOf;
}

/** The advice to print when the old and the new code build different states from one log. */
export const sameVersionAdvice =
  "Under one version, the same records must give the same state. If it is meant to change, raise `version` and write upgrade()";

/** The protocol of a replica, by its definition; undefined for other agents. */
export function consensusOf(definition: AgentDefinition | undefined): "vr" | "paxos" | undefined {
  const protocol = definition?.replica;
  return protocol === "vr" || protocol === "paxos" ? protocol : undefined;
}

/** Whether old code has refused to start because its group has gone on to the new version. */
export function isNewerData(error: unknown): boolean {
  return error instanceof NewerDataError || (error instanceof Error && isNewerData(error.cause));
}

/** The failure of a box whose new code cannot read what the old one has left. */
export function refusal(box: BoxId, error: unknown): RunFailure {
  const text = `The new code refuses the data of box ${box}: ${messageOf(error)}`;
  return new RunFailure("safety", { kind: "upgrade", subject: "start", text }, { cause: error });
}

/** Whether the new code has another `apply` for an agent on this box alone, whose journal has records for it. */
export function hasUnfoldedRecords(
  box: BoxId,
  { images, stores }: {
    readonly images: ReadonlyMap<AgentId, DurableImage>;
    readonly stores: Stores;
  },
  old: Code,
  next: Code,
): boolean {
  return agentsOf(next.grid, box).some(({ id, type }) => {
    const before = old.definitions.get(old.grid.agents.get(id)?.type ?? "")?.derived?.applyDigest;
    const after = next.definitions.get(type)?.derived?.applyDigest;
    return before !== undefined && after !== undefined && before !== after &&
      hasRecordsToApply(images.get(id), stores);
  });
}

/**
 * Checks that an agent whose version stays the same gets the same state from its disk as before.
 * Clients have had answers from that state. Replicas are left out: they compare their states with
 * each other.
 *
 * @throws {OvidError} `sim.safety` if the new code refuses the data, or makes another state of
 * them.
 */
export function requireSameStates(
  box: BoxId,
  images: ReadonlyMap<AgentId, DurableImage>,
  old: Code,
  next: Code,
): void {
  const read = ({ laterGrid: grid, definitions }: Code, agent: AgentId) => {
    const host = new Host({ box, grid, definitions, seed: 0n });
    finish(host.rebuild(agent, images.get(agent)));
    // Leave out the ledger, which the agent's own code does not produce.
    return fieldsOf(host.inspect(agent)?.state).durable;
  };
  for (const { id, type } of agentsOf(next.grid, box)) {
    const before = old.definitions.get(old.grid.agents.get(id)?.type ?? "");
    const after = next.definitions.get(type);
    if (!images.has(id) || roleOf(type) !== undefined || consensusOf(after) !== undefined) continue;
    if (before?.durable === undefined || after === undefined) continue;
    const state = read(old, id);
    let found;
    try {
      const upgraded = read(next, id);
      if (before.version !== after.version && after.durable !== undefined) {
        const field = finish(findNaN(state)) === undefined ? finish(findNaN(upgraded)) : undefined;
        if (field !== undefined) throw nanError(field, `the records of agent ${id}`);
      } else found = differenceOf(recordedWhole(before, state), recordedWhole(after, upgraded));
    } catch (error) {
      throw refusal(box, error);
    }
    if (found === undefined) continue;
    const text =
      `The new code makes another state of the same data of agent ${id}: ${found.place} was ` +
      `${found.first}, and is ${found.second}\n${sameVersionAdvice}`;
    throw new RunFailure("safety", { kind: "upgrade", subject: "state", text });
  }
}
