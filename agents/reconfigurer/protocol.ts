// The attrs, messages and state of a reconfigurer.
// On the wire, `leg` is a phase, `usher` a reconfigurer, `steward` a config agent, and `standing` the status of a replica.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../core/contract/agent.ts";
import type { AgentId } from "../../core/id.ts";
import { agentSchema, type GroupMessage, groupProtocol } from "../group/protocol.ts";
import { agentIdAttr } from "../ids.ts";

const count = z.int().nonnegative();

/** What core/config/change/nodes.ts tells a reconfigurer. */
const attrs = z.strictObject({
  /** What it reports to the config agent of its box. */
  task: z.string(),
  /** A number that all reconfigurers of a phase share, and no others. */
  leg: count,
  steward: agentIdAttr,
  /** The replicas on its box. */
  replicas: z.array(agentIdAttr),
  /** The reconfigurers of the old nodes. */
  before: z.array(agentIdAttr),
  /** The reconfigurers of the new nodes, each with its replica unless that is a spare. A shard has a preferred one. */
  after: z.array(
    z.strictObject({
      usher: agentIdAttr,
      member: agentIdAttr.optional(),
      preferred: z.boolean().optional(),
    }),
  ),
  /** For how long a majority of each side must have been in the phase. */
  waitMs: count,
});

const { review, standing, catchUp, request, reply, group } = groupProtocol;

const protocol = {
  review,
  standing,
  catchUp,
  request,
  reply,
  group,
  /** The coordinator asks who is in this phase, and says where its replica is. */
  roll: z.object({ leg: count, ...catchUp.shape }),
  /** The answer to a poll of `epoch`: whether `waitMs` is over, and how far the future member on this box is. */
  present: z.object({
    leg: count,
    epoch: count,
    hasWaited: z.boolean(),
    member: z.object({ agent: agentSchema, ...standing.shape }).optional(),
  }),
  "ovid.done": z.object({ task: z.string() }),
};

/** What a replica says of itself. */
export type ReplicaStatus = Omit<GroupMessage<"standing">, "type">;

/** How a future member keeps up with the leader. In each round it fetches what the leader had when the round began. */
export interface Learner {
  status: ReplicaStatus;
  heardAt: number;
  round: { readonly number: number; readonly goal: number; readonly beganAt: number };
  hasCaughtUp: boolean;
}

/** What the coordinator has found out since its replica began to lead in this epoch. */
export interface CoordinatorTerm {
  readonly replica: AgentId;
  readonly since: number;
  /** The latest of its replica. */
  status: ReplicaStatus;
  /** The reconfigurers that are in this phase, and have waited for long enough. */
  readonly present: Set<AgentId>;
  /** By future member. */
  readonly learners: Map<AgentId, Learner>;
}

export const parts = {
  attrs,
  protocol,
  timers: ["tick"],
  init: () => ({
    /** When `waitMs` began. */
    startedAt: 0,
    /** The replicas of this box that wait to be taken in. */
    outsiders: new Set<AgentId>(),
    /** What the replicas of this box have said since the last tick. */
    statuses: new Map<AgentId, ReplicaStatus>(),
    /** Set while it is the coordinator. */
    leadership: undefined as CoordinatorTerm | undefined,
    /** The reconfigurer's incarnation as a client of the group, and its session; 0 for none. */
    life: 0,
    session: 0,
  }),
} as const;

export type Reconfigurer = StateOf<typeof parts>;
export type ReconfigurerContext = ContextOf<typeof parts>;
