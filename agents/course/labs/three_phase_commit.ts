// A server of the three-phase commit lab: replicas of a playlist that accept each change together or not at all. After
// Skeen, "Nonblocking Commit Protocols" (1981), and section 7.5 of Bernstein, Hadzilacos and Goodman, "Concurrency
// Control and Recovery in Database Systems" (1987), whose rules for a silent coordinator are TR1 to TR4.
//
// As there, silence is taken for a crash. After a crash of all servers, the first that is back goes on with what it
// knows, since scripts do not wait for the last one that crashed.
//
// A coordinator that was only paused or cut off meets its successor later, and one of them resigns.
// The master may still send changes to that one, so a participant forwards them.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../../core/contract/agent.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import type { AgentId } from "../../../core/id.ts";
import { crash, type CrashPoint, type MayCrash, send } from "./crash_point.ts";

/** How often the coordinator says that it is up. */
const beatMs = 100;
// The coordinator counts its timeouts in beats, so that its own pause does not make them expire.
/** How long a server is taken to be up after its last answer. */
const upBeats = 6;
/** How long the coordinator waits for answers. */
const answersBeats = 7;
/** How long server 0 waits in silence before it becomes the coordinator. Each next server waits longer. */
const silenceMs = 1000;
const rankMs = 200;

const number = z.int().min(1);
/** Adds a song, or deletes it if there is no URL. */
const change = z.object({ song: z.string(), url: z.string().optional() });
/** A change that is not decided yet. */
const open = z.object({ number, change, phase: z.enum(["uncertain", "precommitted"]) });
const playlist = z.object({ version: z.int().min(0), songs: z.record(z.string(), z.string()) });

type Change = DeepReadonly<z.infer<typeof change>>;
type Open = DeepReadonly<z.infer<typeof open>>;

interface Durable {
  /** The number of the last change that was decided, committed or not. */
  version: number;
  songs: Map<string, string>;
  open: Open | undefined;
}

interface Volatile extends MayCrash {
  /** Whether this server is the coordinator; `deciding` until it has dealt with the change of the one before it. */
  role: "participant" | "deciding" | "coordinator";
  /** Whether it votes against the next change. */
  saysNo: boolean;
  /** The number of the last change that it voted against, since a request may be repeated. */
  refused: number;
  /** The coordinator of the open change. Another one may use its number for another change. */
  proposer: AgentId | undefined;
  /** Whether it was down while others may have decided the open change. */
  recovered: boolean;
  /** How many beats this server has sent. */
  beats: number;
  /** The beat at which it stops waiting for answers. */
  deadline: number | undefined;
  /** The beat at which the coordinator last heard of each server. */
  readonly heard: Map<AgentId, number>;
  /** The changes that the master wants. */
  readonly wanted: Change[];
  /** The forwarded changes that have arrived, by sender and request. */
  readonly forwarded: Set<string>;
  /** The answers that the coordinator waits for. */
  round:
    | { readonly phase: "votes" | "acknowledgements"; readonly missing: Set<AgentId> }
    | undefined;
  /** What servers have said to a new coordinator. */
  readonly states: Map<AgentId, { from: AgentId; version: number; open?: Open }>;
}

const parts = {
  protocol: {
    voteRequest: z.object({ number, change }),
    vote: z.object({ number, yes: z.boolean() }),
    preCommit: open,
    acknowledgement: z.object({ number }),
    commit: z.object({ number }),
    abort: z.object({ number }),
    stateRequest: z.object({}),
    state: z.object({ version: z.int().min(0), open: open.optional() }),
    /** From the coordinator; `version` once it takes changes. */
    beat: z.object({ version: z.int().min(0).optional() }),
    up: z.object({}),
    copyRequest: z.object({}),
    copy: playlist,
    forward: z.object({ id: z.number(), change }),
    forwarded: z.object({ id: z.number() }),
  },
  asks: { forward: "forwarded" },
  attrs: z.object({
    limitsUrls: z.boolean().default(false)
      .describe("Vote against a URL that is longer than the server's id plus 5, as from 2017 on"),
  }),
  routes: ["all"],
  timers: ["beat", "silence"],
  devices: ["terminal", "process"],
  record: z.discriminatedUnion("kind", [
    z.object({ kind: z.literal("open"), open }),
    z.object({ kind: z.literal("decided"), number, commits: z.boolean() }),
    z.object({ kind: z.literal("copied"), playlist }),
  ]),
  durable: (): Durable => ({ version: 0, songs: new Map(), open: undefined }),
  init: (): Volatile => ({
    role: "participant",
    saysNo: false,
    refused: 0,
    proposer: undefined,
    beats: 0,
    deadline: undefined,
    forwarded: new Set(),
    recovered: false,
    crashPoint: undefined,
    heard: new Map(),
    wanted: [],
    round: undefined,
    states: new Map(),
  }),
} as const;

type Server = StateOf<typeof parts>;
type Ctx = ContextOf<typeof parts>;

/** `three_phase_commit`; see the top of this file. */
export const threePhaseCommit = defineAgent({
  ...parts,
  type: "three_phase_commit",
  doc:
    "A server of the course's three-phase commit: a replica of a playlist, and its coordinator if need be.",
  apply(durable, record) {
    if (record.kind === "open") durable.open = record.open;
    else if (record.kind === "copied") {
      durable.version = record.playlist.version;
      durable.songs = new Map(Object.entries(record.playlist.songs));
      durable.open = undefined;
    } else {
      const { song, url } = durable.open?.change ?? { song: "" };
      if (record.commits && url === undefined) durable.songs.delete(song);
      else if (record.commits && url !== undefined) durable.songs.set(song, url);
      durable.version = record.number;
      durable.open = undefined;
    }
  },
  start(state, ctx) {
    state.recovered = state.durable.open !== undefined;
    listen(ctx);
  },
  on: {
    voteRequest(state, { number, change }, ctx) {
      if (number <= state.durable.version || isFromRival(state, ctx)) return;
      state.proposer = ctx.from;
      const isTooLong = (change.url?.length ?? 0) > Number(ctx.self) + 5;
      const yes = !state.saysNo && state.refused !== number && !(ctx.attrs.limitsUrls && isTooLong);
      state.saysNo = false;
      if (yes) ctx.append({ kind: "open", open: { number, change, phase: "uncertain" } });
      else state.refused = number;
      send(state, ctx, { type: "vote", number, yes }, [ctx.from]);
    },
    vote(state, { number, yes }, ctx) {
      if (state.round?.phase !== "votes" || number !== state.durable.version + 1) return;
      if (!yes) return decide(state, false, ctx);
      state.round.missing.delete(ctx.from);
      if (state.round.missing.size === 0) preCommit(state, ctx);
    },
    preCommit(state, { number, change }, ctx) {
      if (number <= state.durable.version || isFromRival(state, ctx)) return;
      state.proposer = ctx.from;
      ctx.append({ kind: "open", open: { number, change, phase: "precommitted" } });
      send(state, ctx, { type: "acknowledgement", number }, [ctx.from]);
    },
    acknowledgement(state, { number }, ctx) {
      if (state.round?.phase !== "acknowledgements" || number !== state.durable.version + 1) return;
      state.round.missing.delete(ctx.from);
      if (state.round.missing.size === 0) decide(state, true, ctx);
    },
    commit(state, { number }, ctx) {
      if (ctx.from === state.proposer) learnDecision(state, number, true, ctx);
    },
    abort(state, { number }, ctx) {
      if (!isFromRival(state, ctx)) learnDecision(state, number, false, ctx);
    },
    stateRequest({ durable: { version, open }, recovered }, _message, ctx) {
      if (recovered && ctx.from !== ctx.self) return;
      ctx.reply({ type: "state", version, ...open === undefined ? {} : { open } });
    },
    state(state, { version, open }, ctx) {
      state.states.set(ctx.from, {
        from: ctx.from,
        version,
        ...open === undefined ? {} : { open },
      });
    },
    beat(state, { version }, ctx) {
      if (state.role !== "participant" && ctx.from !== ctx.self) {
        // Each took the other to be down. The one that has decided more remains, or the lower id.
        const isCoordinator = state.role === "coordinator";
        const advantage = (isCoordinator ? state.durable.version : -1) - (version ?? -1);
        const remains = (advantage || Number(ctx.from) - Number(ctx.self)) > 0;
        // Both tell the master, since the one that remains may never hear a beat of the other.
        if (isCoordinator && version !== undefined) announce(remains ? ctx.self : ctx.from, ctx);
        if (remains) return;
        state.role = "participant";
        state.round = state.deadline = undefined;
      }
      if (state.role === "participant" && version !== undefined && ctx.from !== ctx.self) {
        for (const change of state.wanted.splice(0)) {
          ctx.askTo(ctx.from, { type: "forward", change });
        }
      }
      if (ctx.from !== ctx.self) listen(ctx);
      // A server that has missed anything takes part again once it knows what the coordinator knows.
      const isBehind = state.recovered || version !== state.durable.version;
      ctx.reply({ type: version !== undefined && isBehind ? "copyRequest" : "up" });
    },
    up: (state, _message, ctx) => void state.heard.set(ctx.from, state.beats),
    forward(state, { id, change }, ctx) {
      const request = `${ctx.from} ${id}`;
      if (!state.forwarded.has(request)) state.wanted.push(change);
      state.forwarded.add(request);
      ctx.answer({ type: "forwarded" });
      begin(state, ctx);
    },
    copyRequest({ durable: { version, songs } }, _message, ctx) {
      ctx.reply({ type: "copy", version, songs: Object.fromEntries(songs) });
    },
    copy(state, { version, songs }, ctx) {
      if (state.role === "coordinator") return;
      ctx.append({ kind: "copied", playlist: { version, songs } });
      state.recovered = false;
      if (state.role === "deciding") lead(state, ctx);
    },
  },
  onAnswer: { forward() {} },
  onTimer: {
    beat(state, ctx) {
      if (state.role === "participant") return;
      const { version } = state.durable;
      const message = { type: "beat", ...state.role === "coordinator" ? { version } : {} } as const;
      ctx.send("all", message);
      ctx.setTimer("beat", beatMs);
      if (++state.beats === state.deadline) stopWaiting(state, ctx);
      else if (state.deadline !== undefined) repeatRequest(state, ctx);
    },
    silence(state, ctx) {
      state.role = "deciding";
      state.states.clear();
      ctx.setTimer("beat", 0);
      state.deadline = state.beats + 1 + answersBeats;
    },
  },
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type === "eof") return;
      const [verb = "", ...words] = event.text.trim().split(/\s+/);
      const [song = "", url] = words;
      if (verb === "get") {
        const found = state.durable.songs.get(song) ?? "NONE";
        ctx.output("terminal", { type: "print", text: `resp ${found}` });
      } else if (verb === "add" || verb === "delete") {
        state.wanted.push({ song, ...url === undefined ? {} : { url } });
        begin(state, ctx);
      } else if (verb === "vote") state.saysNo = song.toUpperCase() === "NO";
      else if (verb === "crash") crash(ctx);
      else state.crashPoint = crashPoints[verb]?.(words);
    },
  },
});

const crashPoints: Readonly<Record<string, (servers: readonly string[]) => CrashPoint>> = {
  crashBeforeVote: () => ({ at: "vote", only: [] }),
  crashAfterVote: () => ({ at: "vote" }),
  crashAfterAck: () => ({ at: "acknowledgement" }),
  crashVoteREQ: (only) => ({ at: "voteRequest", only }),
  crashVoteReq: (only) => ({ at: "voteRequest", only }),
  crashPartialPreCommit: (only) => ({ at: "preCommit", only }),
  crashPartialCommit: (only) => ({ at: "commit", only }),
};

/** Waits for the coordinator's next beat. */
function listen(ctx: Ctx): void {
  ctx.setTimer("silence", silenceMs + rankMs * Number(ctx.self));
}

/** Whether a coordinator has got another one's message. Their beats will settle which remains. */
function isFromRival({ role }: Server, ctx: Ctx): boolean {
  return role === "coordinator" && ctx.from !== ctx.self;
}

function announce(coordinator: AgentId, ctx: Ctx): void {
  ctx.output("terminal", { type: "print", text: `coordinator ${coordinator}` });
}

/** The coordinator asks for votes on the next change, once the last one is decided. */
function begin(state: Server, ctx: Ctx): void {
  const [change] = state.wanted;
  if (state.role !== "coordinator" || state.round !== undefined || change === undefined) return;
  const servers = beginRound(state, "votes");
  send(state, ctx, { type: "voteRequest", number: state.durable.version + 1, change }, servers);
}

/** All have voted for the change. Before anyone commits, everyone must know that. */
function preCommit(state: Server, ctx: Ctx): void {
  const { open } = state.durable;
  if (open === undefined) return;
  send(state, ctx, { type: "preCommit", ...open }, beginRound(state, "acknowledgements"));
}

/** Begins to wait for answers of all servers that are up, and returns these. */
function beginRound(state: Server, phase: "votes" | "acknowledgements"): AgentId[] {
  const servers = [...state.heard].filter(([, at]) => at > state.beats - upBeats).map(([server]) =>
    server
  );
  state.round = { phase, missing: new Set(servers) };
  state.deadline = state.beats + answersBeats;
  return servers;
}

/** Asks for the missing answers, since a dropped link loses messages. */
function repeatRequest({ round, wanted: [change], durable }: Server, ctx: Ctx): void {
  if (round === undefined) return ctx.send("all", { type: "stateRequest" });
  const { version, open } = durable;
  const request = round.phase === "votes"
    ? change && { type: "voteRequest", number: version + 1, change } as const
    : open && { type: "preCommit", ...open } as const;
  if (request === undefined) return;
  for (const server of round.missing) ctx.sendTo(server, request);
}

/** Takes the servers that have not answered to be down. */
function stopWaiting(state: Server, ctx: Ctx): void {
  state.deadline = undefined;
  if (state.round === undefined) return terminate(state, ctx);
  // A server that has not voted may have wanted to say no.
  const commits = state.round.phase === "acknowledgements";
  decide(state, commits, ctx);
  // An abort skips these crash points, but the master already waits for the next coordinator.
  if (!commits && ["preCommit", "commit"].includes(state.crashPoint?.at ?? "")) crash(ctx);
}

function decide(state: Server, commits: boolean, ctx: Ctx): void {
  const number = state.durable.version + 1;
  state.round = state.deadline = undefined;
  if (!send(state, ctx, { type: commits ? "commit" : "abort", number })) return;
  learnDecision(state, number, commits, ctx);
  if (state.role === "deciding") return lead(state, ctx);
  state.wanted.shift();
  ctx.output("terminal", { type: "print", text: `ack ${commits ? "commit" : "abort"}` });
  begin(state, ctx);
}

function learnDecision(state: Server, number: number, commits: boolean, ctx: Ctx): void {
  const { version, open } = state.durable;
  // If it has missed this change or an earlier one, the next beat shows that this server is behind.
  if (number !== version + 1) return;
  if (!commits || open?.number === number) ctx.append({ kind: "decided", number, commits });
}

/** Section 7.5: a new coordinator decides the open change by the states of all servers that are up. */
function terminate(state: Server, ctx: Ctx): void {
  const { version } = state.durable;
  const states = [...state.states.values()];
  // TR1 and TR2: if a server has decided, so do all.
  const ahead = states.find((each) => each.version > version);
  if (ahead !== undefined) {
    ctx.setTimer("silence", answersBeats * beatMs);
    return ctx.sendTo(ahead.from, { type: "copyRequest" });
  }
  const undecided = states.flatMap(({ open }) => open === undefined ? [] : [open]);
  const [first] = undecided;
  if (first === undefined) return lead(state, ctx);
  // TR3: all are uncertain, so no server can have committed.
  if (undecided.every(({ phase }) => phase === "uncertain")) return decide(state, false, ctx);
  // TR4: a server may have committed.
  ctx.append({ kind: "open", open: { ...first, phase: "precommitted" } });
  preCommit(state, ctx);
}

function lead(state: Server, ctx: Ctx): void {
  state.role = "coordinator";
  state.round = state.deadline = undefined;
  state.recovered = false;
  ctx.clearTimer("silence");
  announce(ctx.self, ctx);
  begin(state, ctx);
}
