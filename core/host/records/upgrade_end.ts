// Decides when an upgrade of an agent's state is complete. Converting the data is not enough: until
// a snapshot has replaced the old state and records, each start converts them again, and needs
// `upgrade` for that. So completion is logged only after that snapshot.

import type { AgentDefinition } from "../../contract/definition.ts";
import type { DurableImage } from "../../messages/envelope.ts";
import { isEmpty } from "./image.ts";

/**
 * The event that an agent without a store emits once its state is upgraded in memory. The commit
 * path then writes a snapshot, and logs the entry of {@linkcode upgradedEvents} that this event's
 * detail names.
 */
export const convertedEvent = "ovid.converted";

/**
 * The events for a completed upgrade: `entities` for an agent with `keyedBy`, `state` for any
 * other.
 */
export const upgradedEvents = { entities: "entities.upgraded", state: "state.upgraded" } as const;

/**
 * Whether an image may be from an older version, so that loading it may have needed `upgrade`.
 * Records without a snapshot can be of any version.
 */
export function mayBeOlder(definition: AgentDefinition, image: DurableImage | undefined): boolean {
  const { version, upgrade, system: { isIdle } = {}, replica } = definition;
  if (upgrade === undefined || isIdle || replica !== undefined) return false;
  return !isEmpty(image) && image?.copy === undefined && (image?.snapshot?.version || 1) < version;
}
