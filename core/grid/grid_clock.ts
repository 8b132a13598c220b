// The time of day that a box gives its agents. It is that of its machine, unless most boxes of the grid agree on a very
// different one. Real and simulated boxes run the same code.
//
// A clock is described by its origin: the time of day that it shows, minus this box's monotonic time. So a jump of the
// own clock is noticed before any agent sees it.

import { fieldsOf } from "../data/record.ts";
import type { AgentDefinition } from "../contract/definition.ts";
import type { Grid } from "./grid.ts";
import type { AgentId, BoxId } from "../id.ts";
import { majorityOf } from "./majority.ts";
import { roleOf } from "./parts.ts";
import { validate } from "../schema/schema.ts";

/** Two clocks agree if they differ by no more than this. */
export const clockToleranceMs = 60_000;

/** How the clock of a box differs from others. */
export interface ClockOffset {
  /** Negative if it is behind. */
  readonly aheadMs: number;
  /** The box that it is compared with; undefined for the majority, whose time it uses then. */
  readonly peer?: BoxId;
}

/** What one box knows of the clocks of the others. */
export class GridClock {
  #peers: readonly BoxId[] = [];
  /**
   * The origin of each peer's clock, also of peers that are down: a box with a wrong clock is
   * needed most when another one is missing.
   */
  readonly #origins = new Map<BoxId, number>();
  readonly #linked = new Set<BoxId>();
  /** The origin on which enough peers agree to be a majority without this box; null until it is computed again. */
  #agreed: number | undefined | null;

  /** Sets the other boxes of the grid. */
  follow(peers: readonly BoxId[]): void {
    this.#peers = peers;
    this.#agreed = null;
  }

  /** A linked peer has said what the clock of its machine shows. */
  heard(peer: BoxId, wallNow: number, now: number): void {
    this.#origins.set(peer, wallNow - now);
    this.#linked.add(peer);
    this.#agreed = null;
  }

  /** The link to `peer` is down. */
  down(peer: BoxId): void {
    this.#linked.delete(peer);
    this.#agreed = null;
  }

  /** The time of day, given the two clocks of this machine. */
  timeAt(wallNow: number, now: number): number {
    if (this.#agreed === null) this.#agreed = this.#findAgreed();
    if (this.#agreed === undefined || agree(this.#agreed, wallNow - now)) return wallNow;
    return Math.round(this.#agreed + now);
  }

  /** How far this machine's clock is off; undefined if it agrees with most of the known clocks. */
  offsetAt(wallNow: number, now: number): ClockOffset | undefined {
    const aheadMs = wallNow - this.timeAt(wallNow, now);
    if (aheadMs !== 0) return { aheadMs };
    const known = this.#known();
    const others = known.filter(([, origin]) => !agree(origin, wallNow - now));
    const other = others.find(([peer]) => this.#linked.has(peer));
    if (other === undefined || 2 * others.length <= known.length) return undefined;
    return { aheadMs: Math.round(wallNow - now - other[1]), peer: other[0] };
  }

  #known(): (readonly [peer: BoxId, origin: number])[] {
    return this.#peers.flatMap((peer) => {
      const origin = this.#origins.get(peer);
      return origin === undefined ? [] : [[peer, origin] as const];
    });
  }

  /**
   * The origin on which a majority agrees, if any. It is that of a linked peer, since the others
   * are stale if this machine was suspended.
   */
  #findAgreed(): number | undefined {
    const known = this.#known();
    const needed = majorityOf(this.#peers.length + 1);
    if (known.length < needed) return undefined;
    // The median is within any majority.
    const [, median = 0] = known.sort((a, b) => a[1] - b[1])[known.length >> 1] ?? [];
    const near = known.filter(([, origin]) => agree(origin, median));
    const linked = near.filter(([peer]) => this.#linked.has(peer));
    return near.length < needed ? undefined : linked[linked.length >> 1]?.[1];
  }
}

const agree = (a: number, b: number) => Math.abs(a - b) <= clockToleranceMs;

/**
 * Whether an agent must see the clock of its own machine, however wrong. Leases and Gobby's sessions compare it with no
 * other, and need it to notice a suspension, which looks like a jump until the peers are heard again.
 */
export function needsOwnClock(
  agent: AgentId | undefined,
  { agents }: Pick<Grid, "agents">,
  definitions: ReadonlyMap<string, AgentDefinition>,
): boolean {
  const entry = agent && agents.get(agent);
  const definition = entry && definitions.get(entry.type);
  if (entry === undefined || definition === undefined) return false;
  if (definition.replica !== undefined || definition.system?.needsOwnClock) return true;
  if (roleOf(entry.type) !== undefined) return false;
  const attrs = validate(definition.attrs, entry.attrs);
  return attrs.ok && fieldsOf(attrs.value).clockDriftPpm !== undefined;
}
