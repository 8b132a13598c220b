// Shares out the reserve of a gateway's port: the room that it has beyond its limits (`hasReserve` in
// core/contract/http_rules.ts). Within the limits nothing is counted, and any call may wait.
//
// A call belongs to nested groups: its agent, its shard, its type and its entity. It is admitted while the holdings of
// its groups add up to less than what stays free. So calls that hang, for whatever reason, never fill the reserve, and the
// fewer groups another call shares with them, the more room it finds.

import type { HttpRequest } from "../../core/contract/devices.ts";
import { addCount } from "../maps.ts";

/** Who holds how much of the port's reserve. All amounts are fractions of the whole reserve. */
export interface PortReserve {
  free: number;
  /** What each group holds. A group without claims has no entry. */
  readonly held: Map<string, number>;
  /** The claim of each exchange that waits in the reserve. */
  readonly claims: Map<number, { readonly groups: readonly string[]; readonly share: number }>;
}

/** Shares are multiples of this power of two, so that their sums are exact. */
const shareMin = 2 ** -20;

export function newReserve(): PortReserve {
  return { free: 1, held: new Map(), claims: new Map() };
}

/**
 * Returns whether a request may wait. If so, it counts until {@linkcode leaveReserve}.
 *
 * @param pathOf Names its groups, from the widest to the narrowest.
 */
export function enterReserve(
  reserve: PortReserve,
  { id, "~reserveShare": needed }: HttpRequest,
  pathOf: () => readonly unknown[],
): boolean {
  if (needed === undefined) return true;
  const { held, claims } = reserve;
  const share = Math.ceil(needed / shareMin) * shareMin;
  const groups = pathOf().map((_, depth, path) => JSON.stringify(path.slice(0, depth + 1)));
  const holdings = groups.reduce((sum, group) => sum + (held.get(group) ?? 0), 0);
  if (holdings >= reserve.free - share) return false;
  claims.set(id, { groups, share });
  addHoldings(reserve, groups, share);
  return true;
}

export function leaveReserve(reserve: PortReserve, exchange: number): void {
  const claim = reserve.claims.get(exchange);
  if (claim === undefined) return;
  reserve.claims.delete(exchange);
  addHoldings(reserve, claim.groups, -claim.share);
}

function addHoldings(reserve: PortReserve, groups: readonly string[], share: number): void {
  reserve.free -= share;
  for (const group of groups) addCount(reserve.held, group, share);
}
