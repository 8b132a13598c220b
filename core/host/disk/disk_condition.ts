// The health of a box's disk. The driver updates it; the status, the gateways and the replicas read
// it.

import type { AgentId } from "../../id.ts";
import type { SpaceLevel } from "./free_space.ts";

/**
 * One thing that is wrong with a disk.
 *
 * @internal
 */
export interface DiskTrouble {
  /** An adjective, such as "slow". `/health` shows it to callers without a token. */
  readonly name: string;
  /** A phrase that completes the sentence "The box has a disk that ...". */
  readonly description: string;
  /** Whether this trouble makes the box fail `--ready` and `/health`. */
  readonly isGrave: boolean;
}

/**
 * What a trouble concerns: the disk's speed or its free space. A disk has at most one trouble of
 * each aspect.
 *
 * @internal
 */
export type DiskAspect = "speed" | "room";

/**
 * The present troubles of a disk.
 *
 * @internal
 */
export class DiskCondition {
  /**
   * The free-space level of a replica's whole group, by the id of the local replica. An entry
   * overrides the box's own level for that group, unless it is `local`.
   */
  readonly groupSpace: Map<AgentId, SpaceLevel | "local"> = new Map();
  /** The approximate duration of the journal's last fsync; 0 if it was too short to measure. */
  syncMs = 0;
  readonly #troubles: Record<DiskAspect, DiskTrouble | undefined> = {
    speed: undefined,
    room: undefined,
  };

  set(aspect: DiskAspect, trouble: DiskTrouble | undefined): void {
    this.#troubles[aspect] = trouble;
  }

  /** Whether the disk is slow or stalled. */
  get isSlow(): boolean {
    return this.#troubles.speed !== undefined;
  }

  /** The disk's current troubles, grave ones first. */
  get troubles(): DiskTrouble[] {
    return Object.values(this.#troubles).flatMap((trouble) => trouble ?? [])
      .sort((a, b) => Number(b.isGrave) - Number(a.isGrave));
  }
}
