// When an upgrade has ended. Converting the data is not enough: until a snapshot has replaced the older state and records,
// each start converts them again, and needs `upgrade` for that. So the end is announced only after that snapshot.

import type { AgentDefinition } from "../../contract/definition.ts";
import type { DurableImage } from "../../messages/envelope.ts";
import { isEmpty } from "./image.ts";

/**
 * An agent without a store notes this when its state is converted in memory. The commit path then writes a snapshot, and
 * notes the one of {@linkcode upgradedEvents} that the detail names.
 */
export const convertedEvent = "ovid.converted";

/** The ends of an upgrade, for an agent with `keyedBy` and for any other. */
export const upgradedEvents = { entities: "entities.upgraded", state: "state.upgraded" } as const;

/** Whether a start may have needed `upgrade` for an image. Records without a snapshot can be of any version. */
export function mayBeOlder(definition: AgentDefinition, image: DurableImage | undefined): boolean {
  const { version, upgrade, "~isIdle": isIdle, replica } = definition;
  if (upgrade === undefined || isIdle || replica !== undefined) return false;
  return !isEmpty(image) && image?.copy === undefined && (image?.snapshot?.version || 1) < version;
}

/** Whether the author has written `upgrade`. An agent with a schema otherwise has one that changes nothing. */
export function hasOwnUpgrade({ upgrade, "~updates": updates }: AgentDefinition): boolean {
  return (updates === undefined ? upgrade : updates.ownUpgrade) !== undefined;
}
