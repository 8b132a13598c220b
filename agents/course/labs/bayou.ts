// The servers and clients of the Bayou lab: a playlist that any server changes, also while it is cut off. After Petersen
// and others, "Flexible Update Propagation for Weakly Consistent Replication" (1997), and Terry and others, "Session
// Guarantees for Weakly Consistent Replicated Data" (1994).
//
// Servers have fixed numbers here, so their names need not come from the writes that create them. Server 0 is the first
// primary.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../../core/contract/agent.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import { type AgentId, agentId } from "../../../core/id.ts";
import { crash } from "./crash_point.ts";

/** A write by the server that accepted it, and when: a logical time, later than all that this server had seen. */
const write = z.object({
  op: z.enum(["PUT", "DELETE", "CREATE", "RETIRE"]),
  args: z.array(z.string()),
  server: z.string(),
  time: z.int().min(1),
});
/** The time of the last known write of each server. */
const vector = z.record(z.string(), z.int());

type Write = DeepReadonly<z.infer<typeof write>>;
type Vector = DeepReadonly<z.infer<typeof vector>>;

/** How often a server repeats its summary, since any message may be lost. */
const antiEntropyMs = 250;

const protocol = {
  connect: z.object({}),
  disconnect: z.object({}),
  /** What a server has, from which its peer sees what it lacks. */
  summary: z.object({
    vector,
    committed: z.int().min(0),
    isCreated: z.boolean(),
    isRetiring: z.boolean(),
  }),
  /** Section 3 of Petersen: the committed writes from position `from` on, then tentative ones in their order. */
  writes: z.object({ from: z.int(), committed: z.array(write), tentative: z.array(write) }),
  /** A retiring primary makes the receiver its successor. */
  succeed: z.object({}),
  /** From a client, with the writes that the server must have. */
  change: z.object({
    id: z.number(),
    op: write.shape.op,
    args: z.array(z.string()),
    after: vector,
  }),
  changed: z.object({ id: z.number(), seen: vector }),
  read: z.object({ id: z.number(), song: z.string(), after: vector }),
  found: z.object({ id: z.number(), url: z.string(), seen: vector }),
};

const parts = {
  protocol,
  timers: ["antiEntropy"],
  devices: ["terminal", "process"],
  init: () => ({
    committed: new Array<Write>(),
    /** In the order of their times. */
    tentative: new Array<Write>(),
    vector: new Map<string, number>(),
    connections: new Set<AgentId>(),
    /** The connections that this server has opened, until the peer answers. */
    unconfirmed: new Set<AgentId>(),
    /** The answer to each change, by client and request, so that a retry is not another write. */
    answers: new Map<string, Vector>(),
    isPrimary: false,
    isRetiring: false,
  }),
} as const;

type Server = StateOf<typeof parts>;
type Ctx = ContextOf<typeof parts>;

/** `bayou_server`; see the top of this file. */
export const bayouServer = defineAgent({
  ...parts,
  type: "bayou_server",
  doc:
    "A server of the course's Bayou: takes changes at any time, and exchanges them when it is connected.",
  start(state, ctx) {
    state.isPrimary = ctx.self === "0";
    ctx.setTimer("antiEntropy", antiEntropyMs);
  },
  on: {
    connect(state, _message, ctx) {
      state.connections.add(ctx.from);
      summarize(state, [ctx.from], ctx);
    },
    disconnect: ({ connections }, _message, ctx) => void connections.delete(ctx.from),
    summary(state, { vector, committed, isCreated, isRetiring }, ctx) {
      const { connections, tentative, isPrimary } = state;
      if (!connections.has(ctx.from)) return;
      state.unconfirmed.delete(ctx.from);
      if (!isCreated && isKnown(state, ctx.self) && !isKnown(state, ctx.from)) {
        return accept(state, "CREATE", [ctx.from], ctx);
      }
      const lacks = {
        committed: state.committed.slice(committed),
        tentative: tentative.filter(({ server, time }) => time > (vector[server] ?? 0)),
      };
      if (lacks.committed.length + lacks.tentative.length > 0) {
        ctx.reply({ type: "writes", from: committed, ...lacks });
      } else if (state.isRetiring && !isRetiring && hasAll(state, vector)) {
        if (isPrimary) ctx.reply({ type: "succeed" });
        return crash(ctx);
      }
      if (committed > state.committed.length || !hasAll(state, vector)) {
        summarize(state, [ctx.from], ctx);
      }
    },
    writes(state, { from, committed, tentative }, ctx) {
      if (!state.connections.has(ctx.from)) return;
      for (const [index, write] of committed.entries()) {
        if (from + index === state.committed.length) commit(state, write);
      }
      for (const write of tentative) if (!has(state, write)) hold(state, write);
      spread(state, ctx);
    },
    succeed(state, _message, ctx) {
      state.isPrimary = true;
      spread(state, ctx);
    },
    change(state, { id, op, args, after }, ctx) {
      const request = `${ctx.from} ${id}`;
      const earlier = state.answers.get(request);
      if (earlier !== undefined) return ctx.answer({ type: "changed", seen: earlier });
      // Monotonic writes, and writes follow reads.
      const isAllowed = hasAll(state, after);
      if (isAllowed) accept(state, op, args, ctx);
      const time = state.vector.get(ctx.self) ?? 0;
      const seen = isAllowed ? { [ctx.self]: time } : {};
      state.answers.set(request, seen);
      ctx.answer({ type: "changed", seen });
    },
    read(state, { song, after }, ctx) {
      const last = [...state.committed, ...state.tentative].findLast(({ op, args }) =>
        (op === "PUT" || op === "DELETE") && args[0] === song
      );
      // Read your writes, and monotonic reads.
      const url = hasAll(state, after) ? last?.args[1] ?? "ERR_KEY" : "ERR_DEP";
      const seen = last === undefined ? {} : { [last.server]: last.time };
      ctx.answer({ type: "found", url, seen: url === "ERR_DEP" ? {} : seen });
    },
  },
  onTimer: {
    antiEntropy(state, ctx) {
      for (const peer of state.connections) {
        if (state.unconfirmed.has(peer)) ctx.sendTo(peer, { type: "connect" });
        else summarize(state, [peer], ctx);
      }
      ctx.setTimer("antiEntropy", antiEntropyMs);
    },
  },
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type === "eof") return;
      const [verb, ...ids] = event.text.trim().split(/\s+/);
      if (verb === "createConn") {
        for (const peer of ids.map(agentId)) {
          state.connections.add(peer);
          state.unconfirmed.add(peer);
          ctx.sendTo(peer, { type: "connect" });
        }
      } else if (verb === "breakConn") {
        for (const peer of ids.map(agentId)) {
          state.connections.delete(peer);
          ctx.sendTo(peer, { type: "disconnect" });
        }
      } else if (verb === "retire") {
        state.isRetiring = true;
        accept(state, "RETIRE", [ctx.self], ctx);
      } else if (verb === "printLog") {
        const show = (writes: readonly Write[], isCommitted: boolean) =>
          writes.map(({ op, args }) => `${op}:(${args}):${isCommitted ? "TRUE" : "FALSE"}`);
        const text = [...show(state.committed, true), ...show(state.tentative, false)].join();
        ctx.output("terminal", { type: "print", text: `log ${text}` });
      }
    },
  },
});

/** Accepts a write from a client, or of its own. */
function accept(state: Server, op: Write["op"], args: readonly string[], ctx: Ctx): void {
  const time = Math.max(0, ...state.vector.values()) + 1;
  hold(state, { op, args, server: ctx.self, time });
  spread(state, ctx);
}

/** Commits what the primary has, and tells the connected servers what this one has. */
function spread(state: Server, ctx: Ctx): void {
  while (state.isPrimary && state.tentative[0] !== undefined) commit(state, state.tentative[0]);
  summarize(state, [...state.connections], ctx);
}

function summarize(state: Server, peers: readonly AgentId[], ctx: Ctx): void {
  const { vector, committed, isRetiring } = state;
  for (const peer of peers) {
    ctx.sendTo(peer, {
      type: "summary",
      vector: Object.fromEntries(vector),
      committed: committed.length,
      isCreated: isKnown(state, ctx.self),
      isRetiring,
    });
  }
}

function commit(state: Server, write: Write): void {
  const { committed, tentative, vector } = state;
  const index = tentative.findIndex(({ server, time }) =>
    server === write.server && time === write.time
  );
  if (index >= 0) tentative.splice(index, 1);
  committed.push(write);
  vector.set(write.server, Math.max(write.time, vector.get(write.server) ?? 0));
}

function hold({ tentative, vector }: Server, write: Write): void {
  vector.set(write.server, write.time);
  tentative.push(write);
  tentative.sort((a, b) => a.time - b.time || Number(a.server) - Number(b.server));
}

/** Whether a server has been created, as far as this one knows. */
function isKnown({ committed, tentative }: Server, server: string): boolean {
  return server === "0" ||
    [...committed, ...tentative].some(({ op, args }) => op === "CREATE" && args[0] === server);
}

function has({ vector }: Server, { server, time }: Pick<Write, "server" | "time">): boolean {
  return time <= (vector.get(server) ?? 0);
}

function hasAll(state: Server, vector: Vector): boolean {
  return Object.entries(vector).every(([server, time]) => has(state, { server, time }));
}

/** `bayou_client`: reads and writes at the servers that its master names, in one session. */
export const bayouClient = defineAgent({
  type: "bayou_client",
  doc: "A client of the course's Bayou, which gets all four session guarantees or an error.",
  protocol,
  devices: ["terminal"],
  asks: { change: "changed", read: "found" },
  /** The writes of this session, and those that it has read. */
  init: () => ({ seen: new Map<string, number>() }),
  on: {},
  onAnswer: {
    change: ({ seen }, [changed]) => see(seen, changed.seen),
    read({ seen }, [found], ctx, { song }) {
      see(seen, found.seen);
      ctx.output("terminal", { type: "print", text: `getResp ${song}:${found.url}` });
    },
  },
  onDevice: {
    terminal({ seen }, event, ctx) {
      if (event.type === "eof") return;
      const words = event.text.trim().split(/\s+/);
      const [verb, song = ""] = words;
      const server = agentId(words.at(-1) ?? "");
      const after = Object.fromEntries(seen);
      if (verb === "get") ctx.askTo(server, { type: "read", song, after });
      else if (verb === "add" || verb === "delete") {
        const op = verb === "add" ? "PUT" : "DELETE";
        ctx.askTo(server, { type: "change", op, args: words.slice(1, -1), after });
      }
    },
  },
});

function see(seen: Map<string, number>, vector: Vector): void {
  for (const [server, time] of Object.entries(vector)) {
    seen.set(server, Math.max(time, seen.get(server) ?? 0));
  }
}
