// The requests of the workload "mail" in an exploration: one for each choice that a simulated client
// draws at random.

import type { MailSettings } from "../../core/config/simulation.ts";
import { formatRequest, numberIn, parseMessage } from "./asker.ts";
import {
  extraRequests,
  type FilledRequest,
  MailRules,
  outcomeOf,
  patienceMsDefault,
  type Request,
} from "./mail_rules.ts";
import { isExcused } from "./open_requests.ts";
import { exploredHoles } from "./template.ts";
import type { Asked, Workload } from "./workload.ts";

/** Makes the `asks` of a workload whose clients make the requests `all`. */
export function mailAsks(
  settings: MailSettings,
  all: readonly Request[],
): NonNullable<Workload<"requests">["asks"]> {
  const rules = new MailRules(settings, all);
  return (client, turn, { requests }, number) => {
    if (!rules.hasIds && turn >= requests + extraRequests) return [];
    const place = { keys: settings.keys, seed: client * requests + turn, number };
    return all.flatMap((request) =>
      exploredHoles([request.message, request.operation], place).flatMap(({ holes, isUnusual }) => {
        const filled = rules.fill(request, holes, `client${client + 1}`, turn + 1);
        return rules.receivers.map((to) => ({
          ...askedOf(settings, filled, to, rules.receiversAfter(to)),
          isUnusual,
        }));
      })
    );
  };
}

/** A request whose first copy goes to `to`, and each further copy to one of `later`. */
function askedOf(
  { patienceMs = patienceMsDefault, mayWait = [] }: MailSettings,
  filled: FilledRequest,
  to: string,
  later: readonly string[],
): Asked {
  const { request: { isDeclared, isJudged }, asker, number, message, operation } = filled;
  const { retryMs = Infinity } = filled;
  const lineTo = (receiver: string) => formatRequest(receiver, message, number);
  // A client that has given up repeats only declared requests.
  const isRepeated = isDeclared || retryMs <= patienceMs;
  return {
    agent: asker,
    lines: [lineTo(to)],
    operation,
    isJudged,
    conduct: {
      repetitions: isRepeated ? later.map((receiver) => [lineTo(receiver)]) : [],
      afterGivingUp: isDeclared ? "awaits" : "forgets",
      outcomeOf: (printed, call) =>
        numberIn(printed) === number
          ? outcomeOf(filled, parseMessage(printed), { ...call, isDuplicated: false })
          : undefined,
      isExcused: (kept) => number !== undefined && isExcused({ ...filled, number }, mayWait, kept),
    },
  };
}
