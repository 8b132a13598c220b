// What a running agent says of itself, and what its host adds.

import { pureCall, withinLimit } from "../contract/time_limit.ts";
import type { AgentStatus } from "../contract/agent.ts";
import { copyJson } from "../data/data.ts";
import { messageOf } from "../error.ts";
import { countSubscribers, type EventStep } from "./subscriber_table.ts";
import { heldBackAgents } from "./requests/confirmation.ts";
import { pendingStatusOf } from "./work/pending_status.ts";
import { baseOf } from "./store/overlay.ts";

/** The field of a status with what the agent has pending: see `PendingStatus`. */
export const pendingField = "ovid.pending";

/** The field of a status that says why the agent's store cannot be read, or written. */
export const storeFaultField = "ovid.store";

/** The field of a status with the fields of the index that lists wait for during a build; `["*"]` for all. */
export const waitingField = "ovid.indexing";

/** The field of a leader's status with what it knows of the other members. */
export const leadingField = "ovid.leading";

/** The status of an agent. Its context need not be open. */
export function statusOf(step: EventStep): AgentStatus {
  const { definition, state } = step.instance;
  let added = {};
  try {
    added = addedBy(step);
    const own = definition.status &&
      withinLimit(definition, pureCall("status"), () => definition.status?.(state, step));
    return copyJson({ ...own, ...added });
  } catch (error) {
    // The status is asked for between steps, where an error would end the box.
    return { fault: messageOf(error), ...added };
  }
}

function addedBy(step: EventStep): AgentStatus {
  const { definition, data } = step.instance;
  const pending = pendingStatusOf(step);
  const subscribers = countSubscribers(step);
  const { sweep, index, damage, refusal } = data === undefined ? {} : baseOf(data);
  const heldBack = heldBackAgents(step);
  const fault = damage ?? refusal;
  return {
    // An importer shows how many have come.
    ...data && step.instance.hasEntities && { entities: data.entities.size },
    ...sweep?.status,
    ...index?.isBuilding && definition.index &&
      { indexed: index.count, [waitingField]: index.waiting },
    ...step.holdsWork && (definition.keyedBy ?? step.instance.ledger) !== undefined &&
      { holdsWork: true },
    ...fault !== undefined && { [storeFaultField]: fault },
    ...heldBack.length > 0 && { holdsBackQuestionsOf: heldBack },
    ...subscribers > 0 && { subscribers },
    ...pending && { [pendingField]: pending },
  };
}
