// Makes each command of a paxos_chatroom execute once. Its clients open no sessions. They keep counting their requests
// across restarts, so the number alone tells a new request from a repeated one.

import type { DeepReadonly } from "../../../../core/data/data.ts";
import type { Sessions } from "../../../machine/sessions.ts";
import { type PaxosRules, paxosRules } from "../../../paxos/rules.ts";

/** How many clients a group has at most. */
export const clientsMax = 1000;

/** The rules of Multi-Paxos, without sessions. */
export const chatroomRules: PaxosRules = {
  ...paxosRules,

  /** How a request relates to earlier ones of its client. */
  judge(sessions: DeepReadonly<Sessions>, { client, request }) {
    const known = sessions.get(client);
    if (known === undefined || request > known.request) return { kind: "fresh" };
    if (request < known.request) return { kind: "stale" };
    return { kind: "repeated", result: known.result };
  },

  /** Records the result of a request. No client is ever forgotten, or its requests could be executed again. */
  remember(sessions, { client, request }, result) {
    sessions.set(client, { incarnation: 0, session: 0, request, result });
  },
};
