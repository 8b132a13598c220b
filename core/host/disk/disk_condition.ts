// What is wrong with the disk of a box. Its driver finds that out. The status, the gateways and the replicas read it.

import type { AgentId } from "../../id.ts";
import type { Room } from "./room.ts";

/**
 * One thing that is wrong with a disk.
 *
 * @internal
 */
export interface DiskTrouble {
  /** An adjective, such as "slow". `/health` shows it to callers without a token. */
  readonly name: string;
  /** Completes "has a disk that". */
  readonly description: string;
  /** Whether the box fails `--ready` and `/health`. */
  readonly isGrave: boolean;
}

/**
 * A disk has at most one trouble of each aspect.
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
  /** By the replicas of this box, the room of their groups, where that counts in place of the box's own. */
  readonly roomOfGroups: Map<AgentId, Room> = new Map();
  /** Roughly how long each of the journal's last two syncs took; 0 if they were too quick to measure. */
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

  /** Grave troubles come first. */
  get troubles(): DiskTrouble[] {
    return Object.values(this.#troubles).flatMap((trouble) => trouble ?? [])
      .sort((a, b) => Number(b.isGrave) - Number(a.isGrave));
  }
}
