// Keeps the texts of errors that code has thrown from HTTP callers. Such a text may quote stored data, as that of
// JSON.parse does. The log of the agent's box has it.

import type { Fields } from "../../core/data/data.ts";
import type { FailedEntity } from "../../core/messages/inspection.ts";

/** What a caller gets in place of such a text. */
export const hiddenText = "the details are in the log";

/** An agent's answer as a caller sees it. Only a workflow puts a thrown error into an answer by itself. */
export function shownAnswer(fields: Fields, isOfRun: boolean): Fields {
  const isBug = isOfRun && fields.status === "stuck";
  return isBug ? { ...fields, error: `The run has met an error; ${hiddenText}` } : fields;
}

export function shownFailure(entity: FailedEntity): FailedEntity {
  return entity.code === "threw"
    ? { ...entity, why: `its code threw an error; ${hiddenText}` }
    : entity;
}
