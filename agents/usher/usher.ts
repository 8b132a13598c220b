// An usher takes a group to other members during one leg of a change (core/config/change/stations.ts plans it). There
// is one on each old and each new box of the group. It keeps no data, so any of them may be killed at any time.
//
// This file is the wiring, and what every usher does: it looks at the replicas of its box, and answers the roll. The
// one beside the group's leader is the chief: see chief.ts.

import { type AgentDefinition, defineAgent } from "../../core/define.ts";
import { usherType } from "../../core/parts.ts";
import { waitsToBeTakenIn } from "../group/learner.ts";
import { callRoll, onPresent, onReply } from "./chief.ts";
import { parts } from "./protocol.ts";

/** How often an usher looks at its replicas, and so how often the chief calls the roll. */
const tickMs = 50;

export const usher: AgentDefinition = defineAgent({
  ...parts,
  type: usherType,
  doc: "Takes a group of replicas to other members while its grid changes.",
  fromClients: [],
  start(state, ctx) {
    state.startedAt = ctx.now;
    state.life = 1 + Math.floor(ctx.wallNow);
    ctx.setTimer("tick", 0);
  },
  on: {
    standing(state, { type: _, ...standing }, ctx) {
      if (!ctx.attrs.replicas.includes(ctx.from)) return;
      state.standings.set(ctx.from, standing);
      // A replica that takes the name of an earlier member first looks as if it had lost its disk. When that ends, Gobby's
      // server sits out another lease (../gobby/server/lost_disk.ts), and the next leg could not elect a master.
      if (waitsToBeTakenIn(ctx.from, standing)) state.outsiders.add(ctx.from);
      else if (state.outsiders.delete(ctx.from)) state.startedAt = ctx.now;
      if (standing.leads) callRoll(state, standing, ctx);
      else if (state.reign?.replica === ctx.from) state.reign = undefined;
    },
    roll(state, { leg, ...call }, ctx) {
      const { after, waitMs } = ctx.attrs;
      if (leg !== ctx.attrs.leg) return;
      const agent = after.find((station) => station.usher === ctx.self)?.member;
      const standing = agent && state.standings.get(agent);
      if (agent !== undefined) ctx.sendTo(agent, { ...call, type: "catchUp" });
      ctx.reply({
        type: "present",
        leg,
        epoch: call.epoch,
        hasWaited: ctx.now >= state.startedAt + waitMs,
        ...standing && { member: { agent, ...standing } },
      });
    },
    present: onPresent,
    reply: onReply,
    // Its replica no longer leads, as the next standing shows.
    group() {},
  },
  onTimer: {
    tick(state, ctx) {
      // A replica that has failed must not seem to answer.
      state.standings.clear();
      for (const replica of ctx.attrs.replicas) ctx.sendTo(replica, { type: "review" });
      ctx.setTimer("tick", tickMs);
    },
  },
});
