// Where the latest attempts of activities have thrown, for operators. A stack describes one deploy
// on one box, so it is not stored. After a restart or a failover, the next attempt brings it back.

import type { ThrowSite } from "../../contract/activity.ts";
import { digestOf } from "../../data/digest.ts";
import type { Work } from "../records/ledger.ts";
import { type Step, volatilePart } from "../step.ts";

/** How many activities, and how many different stacks, an agent or a shard remembers. */
export const throwSiteLimits = { activities: 10_000, stacks: 100 };

/** The remembered throw sites of one agent or shard. Both maps begin with their oldest entry. */
interface ThrowSites {
  /** The digests of an activity's error and stack, by its id. */
  readonly activities: Map<string, { readonly error: number; readonly stack: number }>;
  /** The throw sites by the digest of their stack, which all activities that meet one bug share. */
  readonly stacks: Map<number, ThrowSite>;
}

const field = "ovid.throws";

/** Remembers where an activity has thrown. `error` is the text that the ledger gets. */
export function keepThrowSite(step: Step, id: string, error: string, site: ThrowSite): void {
  const sites = volatilePart<ThrowSites>(
    step,
    field,
    () => ({ activities: new Map(), stacks: new Map() }),
  );
  const stack = digestOf(site.stack);
  setLatest(sites.stacks, [stack, site], throwSiteLimits.stacks);
  setLatest(sites.activities, [id, { error: digestOf(error), stack }], throwSiteLimits.activities);
}

/** Where the work's latest error was thrown. Undefined if another, such as a timeout, has followed. */
export function findThrowSite(step: Step, id: string, { error }: Work): ThrowSite | undefined {
  const sites: ThrowSites | undefined = Reflect.get(step.instance.state, field);
  const kept = sites?.activities.get(id);
  return kept && kept.error === digestOf(error ?? null) ? sites?.stacks.get(kept.stack) : undefined;
}

function setLatest<K, V>(map: Map<K, V>, [key, value]: readonly [K, V], sizeMax: number): void {
  map.delete(key);
  map.set(key, value);
  if (map.size <= sizeMax) return;
  for (const oldest of map.keys().take(1)) map.delete(oldest);
}
