// A reconfigurer takes a group to other members during one phase of a change (core/config/change/nodes.ts plans it). There
// is one on each old and each new box of the group. It keeps no data, so any of them may be killed at any time.
//
// This file is the wiring, and what every reconfigurer does: it looks at the replicas of its box, and answers the poll. The
// one beside the group's leader is the coordinator: see coordinator.ts.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import { reconfigurerType } from "../../core/grid/parts.ts";
import { waitsToBeTakenIn } from "../group/learner.ts";
import { onPresent, onReply, pollNodes } from "./coordinator.ts";
import { parts } from "./protocol.ts";
import { defineSystemAgent } from "../../core/host/system_agent.ts";

/** How often a reconfigurer looks at its replicas, and so how often the coordinator polls the others. */
const tickMs = 50;

export const reconfigurer: AgentDefinition = defineSystemAgent({
  ...parts,
  type: reconfigurerType,
  doc: "Takes a group of replicas to other members while its grid changes.",
  fromClients: [],
  start(state, ctx) {
    state.startedAt = ctx.now;
    state.life = 1 + Math.floor(ctx.wallNow);
    ctx.setTimer("tick", 0);
  },
  on: {
    standing(state, { type: _, ...status }, ctx) {
      if (!ctx.attrs.replicas.includes(ctx.from)) return;
      state.statuses.set(ctx.from, status);
      // A replica that takes the name of an earlier member first looks as if it had lost its disk. When that ends, Gobby's
      // server sits out another lease (../gobby/server/lost_disk.ts), and the next phase could not elect a master.
      if (waitsToBeTakenIn(ctx.from, status)) state.outsiders.add(ctx.from);
      else if (state.outsiders.delete(ctx.from)) state.startedAt = ctx.now;
      if (status.leads) pollNodes(state, status, ctx);
      else if (state.leadership?.replica === ctx.from) state.leadership = undefined;
    },
    roll(state, { leg: phase, ...call }, ctx) {
      const { after, waitMs } = ctx.attrs;
      if (phase !== ctx.attrs.leg) return;
      const agent = after.find((node) => node.usher === ctx.self)?.member;
      const status = agent && state.statuses.get(agent);
      if (agent !== undefined) ctx.sendTo(agent, { ...call, type: "catchUp" });
      ctx.reply({
        type: "present",
        leg: phase,
        epoch: call.epoch,
        hasWaited: ctx.now >= state.startedAt + waitMs,
        ...status && { member: { agent, ...status } },
      });
    },
    present: onPresent,
    reply: onReply,
    // Its replica no longer leads, as the next status shows.
    group() {},
  },
  onTimer: {
    tick(state, ctx) {
      // A replica that has failed must not seem to answer.
      state.statuses.clear();
      for (const replica of ctx.attrs.replicas) ctx.sendTo(replica, { type: "review" });
      ctx.setTimer("tick", tickMs);
    },
  },
}, { role: "reconfigurer", skipsTurns: true });
