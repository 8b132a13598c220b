// Asks one running box for its status.

import { type BoxStatus, makeStatusSchema } from "../box/operator/status.ts";
import { ClientLink } from "../client/link.ts";
import { agentId, type BoxId } from "../core/id.ts";
import { startTimer, stopTimer } from "../transport/timer.ts";
import type { Transport } from "../transport/transport.ts";
import { nothingHeard } from "./nothing_heard.ts";

/** How long a box may take to answer. */
export const answerMsMax = 3000;

/** What a box has answered, or why it has not. `ovid status` prints these fields as JSON. */
export type StatusAnswer =
  & { readonly box: BoxId }
  & ({ readonly status: BoxStatus } | { readonly fault: string });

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
  const answered = Promise.withResolvers<StatusAnswer>();
  let problem = "it does not answer";
  const link = new ClientLink({
    transport,
    address,
    client: agentId(`status-${crypto.randomUUID()}`),
    hello: { status: true, ...withAgents && { agents: true }, ...asWitness && { witness: true } },
    random: Math.random,
    receive({ message }) {
      const { data } = makeStatusSchema().safeParse(message);
      if (data !== undefined) answered.resolve({ box, status: data });
    },
    up: () => problem = "it answers, but does not tell its status: it may be an older version",
    down(reason) {
      problem = reason;
      // Nothing listens there; a box that is starting will be asked again.
      if (/refused/i.test(reason) || reason === nothingHeard) {
        answered.resolve({ box, fault: problem });
      }
    },
  });
  const timer = startTimer(ms, () => answered.resolve({ box, fault: problem }));
  const answer = await answered.promise;
  stopTimer(timer);
  await link.close();
  return answer;
}
