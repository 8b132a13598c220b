// What a running agent says of itself, and what its host adds.

import type { AgentStatus } from "../agent.ts";
import { copyJson } from "../data/data.ts";
import { fieldsOf } from "../data/record.ts";
import type { Entities } from "../entities.ts";
import { messageOf } from "../error.ts";
import { countSubscribers, type EventStep } from "./audience.ts";
import { pendingStatusOf } from "./pending.ts";

/** The field of a status with what the agent has pending: see `PendingStatus`. */
export const pendingField = "ovid.pending";

/** The status of an agent. Its context need not be open. */
export function statusOf(step: EventStep): AgentStatus {
  const { definition, state } = step.instance;
  const pending = pendingStatusOf(step);
  const entities = definition.keyedBy === undefined
    ? undefined
    : fieldsOf(state).durable as Entities;
  const subscribers = countSubscribers(step);
  const added = {
    ...entities && { entities: entities.size },
    ...subscribers > 0 && { subscribers },
    ...pending && { [pendingField]: pending },
  };
  try {
    return copyJson({ ...definition.status?.(state, step), ...added });
  } catch (error) {
    // The status is asked for between steps, where an error would end the box.
    return { fault: messageOf(error), ...added };
  }
}
