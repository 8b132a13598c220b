// Cancels or rewinds a run for the page of `ovid watch`.

import type { AgentClient } from "../../client/agent_client.ts";
import { refusalOfRepair } from "../../core/contract/is_workflow.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { quote } from "../../core/text/wording.ts";
import type { Answers } from "../../web/watch/protocol.ts";
import type { Question } from "../../web/watch/question.ts";

const requests = {
  cancel: { type: "cancel" },
  forceCancel: { type: "cancel", force: true },
  rewind: { type: "workflow.rewind" },
} as const;

/** @throws {Error} if there is no such run, or it refuses. */
export async function repairRun(
  client: AgentClient,
  { agent, key, repair, idempotencyKey }: Question & { type: "repair" },
): Promise<Answers["repair"]> {
  // Another kind of agent may have a request named `cancel` too.
  const { isRun } = await client.inspect("ovid.entity", { key });
  if (!isRun) throw new RangeError(`Agent ${agent} has no run ${quote(key)}`);
  const request = { ...requests[repair], key };
  const answer = fieldsOf(await client.ask(request, { idempotencyKey }));
  const refusal = refusalOfRepair(request.type, answer);
  if (refusal !== undefined) throw new Error(refusal);
  return { status: String(answer.status) };
}
