// The stamp that `ovid send` gives a cancel or a deletion of a run, if the user has given none. A
// run would otherwise take the message for that of a program, and check nothing.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { blankStamp } from "../../core/contract/stamp.ts";
import { deleteType } from "../../core/workflow/protocol.ts";
import { parseCondition } from "../repair/entity_query.ts";

/**
 * @param message A message to a workflow.
 * @param where The values of `--where`. If they ask for one status, that is the stamp, since a run
 *   may leave the status between its match and its request.
 */
export function withStamp(message: AnyMessage, where: readonly string[] = []): AnyMessage {
  if (message.type !== "cancel" && message.type !== deleteType) return message;
  const statuses = new Set(
    where.map(parseCondition).flatMap(([field, operator, value]) =>
      field === "status" && (operator === "in" || operator === "all") ? value : []
    ),
  );
  const [stamp = blankStamp] = statuses.size === 1 ? statuses : [];
  return { stamp, ...message };
}
