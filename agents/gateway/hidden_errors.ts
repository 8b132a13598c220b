// Hides the messages of thrown errors from HTTP callers, since they may quote stored data, as those
// of JSON.parse do. The log of the agent's box has the full message.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { AgentDefinition } from "../../core/contract/definition.ts";
import { isWorkflow } from "../../core/contract/is_workflow.ts";
import { thrownField, withoutTags } from "../../core/contract/tags.ts";
import type { Fields } from "../../core/data/data.ts";
import type { FailedEntity } from "../../core/messages/inspection.ts";

/** What a caller gets in place of a thrown error's message. */
export const hiddenText = "the details are in the log";

/** The part of a definition that says which errors of its runs are bugs; undefined for an agent that is no workflow. */
export type RecoveryPolicy = Pick<AgentDefinition, "recover"> | undefined;

export const runsOf = (definition: AgentDefinition | undefined): RecoveryPolicy =>
  isWorkflow(definition) ? definition : undefined;

/** The body of an agent's answer. Only a workflow puts a thrown error into an answer by itself. */
export function shownAnswer(answer: AnyMessage, runs: RecoveryPolicy): Fields {
  // The path names the type of the answer, as it does that of the question.
  const { type: _, ...fields } = withoutTags(answer);
  if (runs === undefined) return fields;
  const thrown = answer[thrownField];
  // Without `recover`, a plain `Error` is the usual way to fail a run.
  const isBug = answer.status === "stuck" ||
    (thrown !== undefined && (thrown !== "Error" || runs.recover !== false));
  return isBug ? { ...fields, error: `The run has met an error; ${hiddenText}` } : fields;
}

export function shownFailure(entity: FailedEntity): FailedEntity {
  return entity.code === "threw"
    ? { ...entity, why: `its code threw an error; ${hiddenText}` }
    : entity;
}
