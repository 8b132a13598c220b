// Builds the status of a running agent: the result of its `status` function, plus the host's
// fields.

import { pureCall, withinLimit } from "../contract/time_limit.ts";
import type { AgentStatus } from "../contract/agent.ts";
import { copyJson } from "../data/data.ts";
import { messageOf } from "../error.ts";
import { countSubscribers, type EventStep } from "./subscriber_table.ts";
import { heldBackAgents } from "./requests/confirmation.ts";
import { pendingStatusOf } from "./work/pending_status.ts";
import { runsByStatus } from "./run_status.ts";
import { baseOf } from "./store/overlay.ts";

/** The status field that summarizes the agent's pending work: see `PendingStatus`. */
export const pendingField = "ovid.pending";

/** The status field that counts the runs of a workflow: see `RunsByStatus`. */
export const runsField = "ovid.runs";

/** The status field that says why the agent's store cannot be read or written. */
export const storeFaultField = "ovid.store";

/**
 * The status field that names the index fields which are being rebuilt, so that list queries on
 * them must wait; `["*"]` for all.
 */
export const waitingField = "ovid.indexing";

/** The status field in which a leader reports on the other members of its group. */
export const leadingField = "ovid.leading";

/** The status of an agent. This may be called outside a handler. */
export function statusOf(step: EventStep): AgentStatus {
  const { definition, state } = step.instance;
  let added = {};
  try {
    added = addedBy(step);
    const own = definition.status &&
      withinLimit(definition, pureCall("status"), () => definition.status?.(state, step));
    return copyJson({ ...own, ...added });
  } catch (error) {
    // This runs between steps, where an uncaught error would crash the box.
    return { fault: messageOf(error), ...added };
  }
}

function addedBy(step: EventStep): AgentStatus {
  const { definition, data } = step.instance;
  const pending = pendingStatusOf(step);
  const runs = runsByStatus(step);
  const subscribers = countSubscribers(step);
  const { sweep, index, damage, refusal } = data === undefined ? {} : baseOf(data);
  const heldBack = heldBackAgents(step);
  const fault = damage ?? refusal;
  return {
    // For an importer, which receives a moving agent's data, this counts the entities received so
    // far.
    ...data && step.instance.hasEntities && { entities: data.entities.size },
    ...sweep?.status,
    ...index?.isBuilding && definition.index &&
      { indexed: index.count, [waitingField]: index.waiting },
    ...step.holdsWork && (definition.keyedBy ?? step.instance.ledger) !== undefined &&
      { holdsWork: true },
    ...fault !== undefined && { [storeFaultField]: fault },
    ...heldBack.length > 0 && { holdsBackQuestionsOf: heldBack },
    ...subscribers > 0 && { subscribers },
    ...runs !== undefined && { [runsField]: runs },
    ...pending && { [pendingField]: pending },
  };
}
