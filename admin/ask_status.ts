// Asks one running box for its status.

import { type BoxStatus, makeStatusSchema } from "../box/operator/status.ts";
import type { BoxReport } from "../box/status_report.ts";
import type { BoxId } from "../core/id.ts";
import type { Transport } from "../transport/transport.ts";
import { guessReport } from "./legacy/release5_status.ts";
import { OperatorLink } from "./operator_link.ts";

/** How long a box may take to answer. */
export const answerMsMax = 3000;

/** What a box has answered, or why it has not. With `isRefused`, it runs, but does not admit this client. */
export type StatusAnswer =
  & { readonly box: BoxId }
  & ({ readonly status: BoxStatus } | { readonly fault: string; readonly isRefused?: boolean });

export interface AskStatusOptions {
  /** How long the box may take. */
  readonly ms?: number;
  /** Whether a changed grid also lists its agents. */
  readonly withAgents?: boolean;
  /** Whether only its past matters, so that a box that starts with an empty disk is not waited for. */
  readonly asWitness?: boolean;
}

/** Asks a box for its status. */
export async function askStatus(
  transport: Transport,
  box: BoxId,
  address: string,
  { ms = answerMsMax, withAgents = false, asWitness = false }: AskStatusOptions = {},
): Promise<StatusAnswer> {
  let problem = "it does not answer";
  const link = new OperatorLink("status", {
    transport,
    address,
    hello: {
      status: true,
      report: true,
      ...withAgents && { agents: true },
      ...asWitness && { witness: true },
    },
    // A box that is starting is asked again.
    outlasts: ["unreachable", "lost"],
    up: () => problem = "it answers, but does not tell its status: it may be an older version",
    down: (reason) => problem = reason,
  });
  return await link.answer(ms, (message) => makeStatusSchema().safeParse(message).data)
    .then((status) => ({ box, status }))
    .catch(({ kind }) => ({ box, fault: problem, ...kind === "refused" && { isRefused: true } }))
    .finally(() => link.close());
}

/** The typed part of a status, whichever release the box runs. */
export const reportIn = (status: BoxStatus): BoxReport => status.report ?? guessReport(status);

/** How long a peer may take during a probe. Exported probes have 5 s in all, and must pass while the peers are down. */
export const peerMsMax = 1500;

/** Whether the peer that has answered will link to `box`. One whose grid lacks that box, as before a join, will not. */
export function willLink(answer: StatusAnswer, box: BoxId): boolean {
  return "status" in answer && answer.status.links.some(({ peer }) => peer === box);
}
