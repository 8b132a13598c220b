// A replica of the chain replication lab, after van Renesse and Schneider, "Chain Replication for Supporting High
// Throughput and Availability" (2004). Updates go from the head down to the tail, which answers queries, and
// acknowledgements go back up. In this lab, the replica that was started last is the head, and a new one joins there.
//
// The paper has a master that tells replicas of failures (section 3). Here they beat, and a beat also says what its
// sender has, so that its neighbours can repair the chain.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../../core/contract/agent.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import type { AgentId } from "../../../core/id.ts";
import { crash } from "./crash_point.ts";

const beatMs = 100;
/**
 * A replica takes another to be down after this many of its own beats without an answer. By the
 * clock, a replica that was paused would take all others to be down.
 */
const upBeats = 6;

const count = z.int().min(0);
/** Adds a song, or deletes it if there is no URL. */
const change = z.object({ song: z.string(), url: z.string().optional() });

type Change = DeepReadonly<z.infer<typeof change>>;

const parts = {
  protocol: {
    /** Update `number`, to the successor. */
    update: z.object({ number: z.int().min(1), change }),
    /** To the predecessor: so many updates have reached the tail. */
    acknowledged: z.object({ count }),
    beat: z.object({ received: count, acknowledged: count }),
    /** From a new head, which lacks the updates after this one. */
    fetch: z.object({ after: count }),
    snapshot: z.object({}),
  },
  routes: ["all"],
  timers: ["beat"],
  devices: ["terminal", "process"],
  init: () => ({
    updates: new Array<Change>(),
    /** How many of them are known to have reached the tail. */
    acknowledged: 0,
    beats: 0,
    /** The value of `beats` when each replica was last heard. */
    heard: new Map<AgentId, number>(),
    crashesAfter: undefined as "crashAfterReceiving" | "crashAfterSending" | undefined,
  }),
} as const;

type Replica = StateOf<typeof parts>;
type Ctx = ContextOf<typeof parts>;

/** `chain`; see the top of this file. */
export const chainReplica = defineAgent({
  ...parts,
  type: "chain",
  doc: "A replica of the course's chain replication.",
  start: (_state, ctx) => ctx.setTimer("beat", 0),
  on: {
    update(state, { number, change }, ctx) {
      if (number === state.updates.length + 1) takeUpdate(state, change, ctx);
    },
    acknowledged: (state, { count }, ctx) => acknowledgeUpdates(state, count, ctx),
    beat(state, { received, acknowledged }, ctx) {
      state.heard.set(ctx.from, state.beats);
      if (ctx.from !== neighbour(state, ctx, -1)) return;
      // Section 3.2: the successor of a failed replica may lack what that one did not pass on.
      resend(state, received, ctx);
      if (received > state.updates.length) {
        ctx.reply({ type: "fetch", after: state.updates.length });
      } else acknowledgeUpdates(state, acknowledged, ctx);
    },
    fetch: (state, { after }, ctx) => resend(state, after, ctx),
    snapshot: (state, _message, ctx) => show(state, ctx),
  },
  onTimer: {
    beat(state, ctx) {
      state.beats++;
      // Section 3.2.2: what the new tail has, has reached the tail.
      if (neighbour(state, ctx, -1) === undefined) {
        acknowledgeUpdates(state, state.updates.length, ctx);
      }
      const { updates, acknowledged } = state;
      ctx.send("all", { type: "beat", received: updates.length, acknowledged });
      ctx.setTimer("beat", beatMs);
    },
  },
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type === "eof") return;
      const [verb, song = "", url] = event.text.trim().split(/\s+/);
      if (verb === "get") {
        const last = state.updates.findLast((each) => each.song === song);
        ctx.output("terminal", { type: "print", text: `resp ${last?.url ?? "NONE"}` });
      } else if (verb === "add" || verb === "delete") {
        takeUpdate(state, { song, ...url === undefined ? {} : { url } }, ctx);
      } else if (verb === "snapshot") show(state, ctx);
      else if (verb === "crash") crash(ctx);
      else if (verb === "crashAfterReceiving" || verb === "crashAfterSending") {
        state.crashesAfter = verb;
      }
    },
  },
});

/** Sends the updates after the first `count` to a neighbour that lacks them. */
function resend({ updates }: Replica, count: number, ctx: Ctx): void {
  for (const [index, change] of updates.entries()) {
    if (index >= count) ctx.reply({ type: "update", number: index + 1, change });
  }
}

/** The next replica that is up: the successor for -1, the predecessor for 1. Replicas are numbered from the tail. */
function neighbour({ heard, beats }: Replica, ctx: Ctx, direction: 1 | -1): AgentId | undefined {
  const distance = (replica: AgentId) => direction * (Number(replica) - Number(ctx.self));
  return [...heard].filter(([replica, at]) => at > beats - upBeats && distance(replica) > 0)
    .map(([replica]) => replica).sort((a, b) => distance(a) - distance(b))[0];
}

/** Takes the next update, and passes it on. */
function takeUpdate(state: Replica, change: Change, ctx: Ctx): void {
  if (state.crashesAfter === "crashAfterReceiving") return crash(ctx);
  const number = state.updates.push(change);
  const successor = neighbour(state, ctx, -1);
  if (successor === undefined) acknowledgeUpdates(state, number, ctx);
  else ctx.sendTo(successor, { type: "update", number, change });
  if (state.crashesAfter === "crashAfterSending") crash(ctx);
}

/** The first `count` updates have reached the tail. */
function acknowledgeUpdates(state: Replica, count: number, ctx: Ctx): void {
  const isNews = count > state.acknowledged;
  if (!isNews || count > state.updates.length) return;
  state.acknowledged = count;
  const predecessor = neighbour(state, ctx, 1);
  if (predecessor !== undefined) ctx.sendTo(predecessor, { type: "acknowledged", count });
  else ctx.output("terminal", { type: "print", text: "ack commit" });
}

/** Shows the master both logs, and has the rest of the chain do the same. */
function show(state: Replica, ctx: Ctx): void {
  if (state.crashesAfter === "crashAfterReceiving") return crash(ctx);
  const updates = state.updates.map(({ song, url }) =>
    url === undefined ? `<delete:${song}>` : `<add:${song}:${url}>`
  );
  const acknowledged = updates.slice(0, state.acknowledged);
  const text = `snapshot <${updates.join("")}><${acknowledged.join("")}>`;
  ctx.output("terminal", { type: "print", text });
  const successor = neighbour(state, ctx, -1);
  if (successor !== undefined) ctx.sendTo(successor, { type: "snapshot" });
  if (state.crashesAfter === "crashAfterSending") crash(ctx);
}
