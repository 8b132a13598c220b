// The paxos_chatroom with one bug at a time, some of them GoOvid's. Each must be caught.

import { makePaxosReplica } from "../../agents/course/goovid/paxos_chatroom/replica.ts";
import { chatroomRules } from "../../agents/course/goovid/paxos_chatroom/rules.ts";
import type { PaxosRules } from "../../agents/paxos/rules.ts";
import { paxosChatroomScenario } from "../../sim/scenarios/paxos_chatroom/scenario.ts";
import { withAgents } from "../rigs/with_agents.ts";
import type { Canary } from "./canary.ts";

const breaches: { readonly [name: string]: Partial<PaxosRules> } = {
  "a quorum counted on a set that is still being filled": { pollSize: ({ asked }) => asked.size },
  "decisions that are sent once": {
    announcement: (decided, announced) => decided > announced ? decided : 0,
  },
  "an acceptor whose state is gone after a restart": {
    promiseRecord: () => undefined,
    acceptedAtStart: () => new Map(),
  },
  "a request that is executed as often as it is decided": { judge: () => ({ kind: "fresh" }) },
  "a request that passes for executed": {
    judge: (sessions, mark) =>
      mark.request % 7 === 6 ? { kind: "stale" } : chatroomRules.judge(sessions, mark),
  },
};

export const paxosChatroomCanaries: readonly Canary[] = [
  ...Object.entries(breaches).map(([name, breach]) => ({
    name,
    scenario: withAgents(paxosChatroomScenario, makePaxosReplica({ ...chatroomRules, ...breach })),
  })),
  {
    name: "commands told before the sync",
    scenario: { ...paxosChatroomScenario, sendBeforeSync: true },
  },
];
