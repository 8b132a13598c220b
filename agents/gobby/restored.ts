// Gobby's data from a backup. They are not used as they are, since clients know more than the backup: a lock may have
// passed to another client since, and its token must not be given a second time. So the replicas run here, in virtual
// time, until they have agreed to begin a new store with the old keys.

import type { DurableImage } from "../../core/messages/envelope.ts";
import type { AgentId } from "../../core/id.ts";
import { offlineClient, OfflineGroup, type OfflineOptions } from "../group/offline.ts";
import { gobbyRules } from "./rules.ts";
import type { ServiceOperation } from "./service_operation.ts";

/**
 * The data with which the replicas of a restored Gobby begin.
 *
 * @throws {Error} if they cannot agree, as when a majority of them has no data.
 */
export function restoredStore(
  { store, ...options }: OfflineOptions & { readonly store: string },
): ReadonlyMap<AgentId, DurableImage> {
  const group = new OfflineGroup(options);
  const operation: ServiceOperation = {
    kind: "beginTerm",
    master: offlineClient,
    store,
    restored: true,
    first: gobbyRules.firstRevision(options.wallNow),
  };
  group.apply(operation);
  return group.images();
}
