// The attrs, messages and state of an usher.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../core/agent.ts";
import type { AgentId } from "../../core/id.ts";
import { agentSchema, type GroupMessage, groupProtocol } from "../group/protocol.ts";
import { agentIdAttr } from "../ids.ts";

const count = z.int().nonnegative();

/** See `UsherAttrs` in core/config/change/stations.ts. */
const attrs = z.strictObject({
  task: z.string(),
  leg: count,
  steward: agentIdAttr,
  replicas: z.array(agentIdAttr),
  before: z.array(agentIdAttr),
  after: z.array(
    z.strictObject({
      usher: agentIdAttr,
      member: agentIdAttr.optional(),
      preferred: z.boolean().optional(),
    }),
  ),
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
  /** The chief asks who is in this leg, and says where its replica is. */
  roll: z.object({ leg: count, ...catchUp.shape }),
  /** The answer to a roll of `epoch`: whether `waitMs` is over, and how far the future member on this box is. */
  present: z.object({
    leg: count,
    epoch: count,
    hasWaited: z.boolean(),
    member: z.object({ agent: agentSchema, ...standing.shape }).optional(),
  }),
  "ovid.done": z.object({ task: z.string() }),
};

/** What a replica says of itself. */
export type Standing = Omit<GroupMessage<"standing">, "type">;

/** How a future member keeps up with the leader. In each lap it fetches what the leader had when the lap began. */
export interface Runner {
  standing: Standing;
  heardAt: number;
  lap: { readonly number: number; readonly goal: number; readonly beganAt: number };
  hasCaughtUp: boolean;
}

/** What the chief has found out since its replica began to lead in this epoch. */
export interface Reign {
  readonly replica: AgentId;
  readonly since: number;
  /** The latest of its replica. */
  standing: Standing;
  /** The ushers that are in this leg, and have waited for long enough. */
  readonly present: Set<AgentId>;
  /** By future member. */
  readonly runners: Map<AgentId, Runner>;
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
    standings: new Map<AgentId, Standing>(),
    /** Set while it is the chief. */
    reign: undefined as Reign | undefined,
    /** Its incarnation as a client of the group, and its session; 0 for none. */
    life: 0,
    session: 0,
  }),
} as const;

export type Usher = StateOf<typeof parts>;
export type UsherContext = ContextOf<typeof parts>;
