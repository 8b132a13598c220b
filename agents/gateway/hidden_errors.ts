// Hides the messages of thrown errors from HTTP callers, since they may quote stored data, as those
// of JSON.parse do. The log of the agent's box has the full message.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { thrownField, withoutType } from "../../core/contract/tags.ts";
import type { Fields } from "../../core/data/data.ts";
import type { FailedEntity } from "../../core/messages/inspection.ts";

/** What a caller gets in place of a thrown error's message. */
export const hiddenText = "the details are in the log";

/** The body of an agent's answer. Only a workflow puts a thrown error into an answer by itself. */
export function shownAnswer(answer: AnyMessage, isOfWorkflow: boolean): Fields {
  // The path names the type of the answer, as it does that of the question.
  const fields = withoutType(answer);
  const isBug = isOfWorkflow && (answer.status === "stuck" || answer[thrownField] !== undefined);
  return isBug ? { ...fields, error: `The run has met an error; ${hiddenText}` } : fields;
}

export function shownFailure(entity: FailedEntity): FailedEntity {
  return entity.code === "threw"
    ? { ...entity, why: `its code threw an error; ${hiddenText}` }
    : entity;
}
