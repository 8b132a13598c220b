// A server of the Paxos chat: replica, leader and acceptor in one, after van Renesse and Altinbuken, "Paxos Made
// Moderately Complex" (2015). It leads a ballot of its own for the messages that it is given, and keeps no leader in
// between, so that each message goes through all phases, where scripts want servers to crash.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../../core/contract/agent.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import type { AgentId } from "../../../core/id.ts";
import { crash, type MayCrash, send } from "./crash_point.ts";

const ballot = z.object({ round: z.int().min(0), leader: z.string() });
const slot = z.int().min(1);
const message = z.object({ id: z.string(), text: z.string() });
const pvalue = z.object({ ballot, slot, message });

type Ballot = DeepReadonly<z.infer<typeof ballot>>;
type Message = DeepReadonly<z.infer<typeof message>>;
type PValue = DeepReadonly<z.infer<typeof pvalue>>;

/** How often a server asks the others for decisions that it has missed. */
const learnMs = 500;

/** Fills a slot for which a dead leader has left no value. */
const nothing: Message = { id: "", text: "" };

interface Durable {
  /** Section 2.2: it never decreases. */
  promised: Ballot;
  readonly accepted: Map<number, PValue>;
  readonly decided: Map<number, Message>;
}

/** A ballot that this server leads: first its scout collects promises, then its commanders have values accepted. */
interface Lead {
  readonly ballot: Ballot;
  readonly promised: Set<AgentId>;
  readonly adopted: PValue[];
  /** The servers that have accepted, and the value, for each slot; undefined before a majority has promised. */
  proposals?: Map<number, { readonly message: Message; readonly accepted: Set<AgentId> }>;
}

interface Volatile extends MayCrash {
  /** The messages that the master gave to this server, until they are decided. */
  readonly waiting: Map<string, Message>;
  lead: Lead | undefined;
}

const parts = {
  protocol: {
    p1a: z.object({ ballot, after: z.int().min(0) }),
    p1b: z.object({ ballot, accepted: z.array(pvalue) }),
    p2a: pvalue,
    p2b: z.object({ ballot, slot }),
    decision: z.object({ slot, message }),
    learn: z.object({ id: z.number(), after: z.int().min(0) }),
    decisions: z.object({ id: z.number(), decided: z.array(z.object({ slot, message })) }),
  },
  routes: ["all"],
  timers: ["patience", "learn"],
  devices: ["terminal", "process"],
  asks: { learn: "decisions" },
  record: z.discriminatedUnion("kind", [
    z.object({ kind: z.literal("promised"), ballot }),
    z.object({ kind: z.literal("accepted"), pvalue }),
    z.object({ kind: z.literal("decided"), slot, message }),
  ]),
  durable: (): Durable => ({
    promised: { round: 0, leader: "" },
    accepted: new Map(),
    decided: new Map(),
  }),
  init: (): Volatile => ({ waiting: new Map(), lead: undefined, crashPoint: undefined }),
} as const;

type Server = StateOf<typeof parts>;
type Ctx = ContextOf<typeof parts>;

/** `paxos_chat`: also a server of the Raft chat, whose scripts are the same. */
export const paxosChat = defineAgent({
  ...parts,
  type: "paxos_chat",
  doc:
    "A server of the course's Paxos chat: puts chat messages into one order, and tells its master the log.",
  apply(durable, record) {
    if (record.kind === "decided") durable.decided.set(record.slot, record.message);
    else if (record.kind === "promised") durable.promised = record.ballot;
    else {
      durable.promised = record.pvalue.ballot;
      durable.accepted.set(record.pvalue.slot, record.pvalue);
    }
  },
  start: (_state, ctx) => ctx.setTimer("learn", 0),
  on: {
    p1a(state, { ballot, after }, ctx) {
      if (isLater(ballot, state.durable.promised)) ctx.append({ kind: "promised", ballot });
      const { promised, accepted } = state.durable;
      const later = [...accepted.values()].filter(({ slot }) => slot > after);
      send(state, ctx, { type: "p1b", ballot: promised, accepted: later }, [ctx.from]);
    },
    p1b(state, { ballot, accepted }, ctx) {
      const lead = leadOf(state, ballot, ctx);
      if (lead === undefined || lead.proposals !== undefined) return;
      lead.promised.add(ctx.from);
      lead.adopted.push(...accepted);
      if (isMajority(lead.promised, ctx)) propose(state, lead, ctx);
    },
    p2a(state, { ballot, slot, message }, ctx) {
      const pvalue = { ballot, slot, message };
      if (!isLater(state.durable.promised, ballot)) ctx.append({ kind: "accepted", pvalue });
      send(state, ctx, { type: "p2b", ballot: state.durable.promised, slot }, [ctx.from]);
    },
    p2b(state, { ballot, slot }, ctx) {
      const lead = leadOf(state, ballot, ctx);
      const proposal = lead?.proposals?.get(slot);
      if (lead === undefined || proposal === undefined) return;
      proposal.accepted.add(ctx.from);
      if (!isMajority(proposal.accepted, ctx)) return;
      lead.proposals?.delete(slot);
      if (!send(state, ctx, { type: "decision", slot, message: proposal.message })) return;
      decide(state, slot, proposal.message, ctx);
      if (lead.proposals?.size !== 0) return;
      state.lead = undefined;
      scout(state, ctx);
    },
    decision(state, { slot, message }, ctx) {
      decide(state, slot, message, ctx);
      const after = lastOf(state.durable);
      if (after < slot) ctx.askTo(ctx.from, { type: "learn", after }, { timeoutMs: learnMs });
    },
    learn({ durable: { decided } }, { after }, ctx) {
      const later = [...decided].filter(([slot]) => slot > after);
      ctx.answer({
        type: "decisions",
        decided: later.map(([slot, message]) => ({ slot, message })),
      });
    },
  },
  onAnswer: {
    learn(state, [{ decided }], ctx) {
      for (const { slot, message } of decided) decide(state, slot, message, ctx);
    },
  },
  onTimer: {
    learn({ durable }, ctx) {
      const question = { type: "learn", after: lastOf(durable) } as const;
      for (const server of ctx.targets("all")) {
        if (server !== ctx.self) ctx.askTo(server, question, { timeoutMs: learnMs });
      }
      ctx.setTimer("learn", learnMs);
    },
    patience(state, ctx) {
      state.lead = undefined;
      scout(state, ctx);
    },
  },
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type === "eof") return;
      const [verb = "", ...words] = event.text.trim().split(/\s+/);
      if (verb === "msg") {
        takeMessage(state, { id: words[0] ?? "", text: words.slice(1).join(" ") }, ctx);
      } else if (verb === "get") {
        ctx.output("terminal", { type: "print", text: `chatLog ${logOf(state.durable).join()}` });
      } else if (verb === "crash") crash(ctx);
      else if (verb.startsWith("crashAfter")) {
        state.crashPoint = { at: verb.slice("crashAfter".length).toLowerCase() };
      } else if (verb.startsWith("crash")) {
        state.crashPoint = { at: verb.slice("crash".length).toLowerCase(), only: words };
      }
    },
  },
});

/** The master repeats a message whose acknowledgement is late, perhaps to another server. */
function takeMessage(state: Server, message: Message, ctx: Ctx): void {
  const known = [...state.durable.decided].find(([, { id }]) => id === message.id);
  if (known !== undefined) {
    const [slot, message] = known;
    acknowledgeMessage(slot, message, ctx);
    // The leader that decided it may have crashed before it could tell everyone.
    send(state, ctx, { type: "decision", slot, message });
    return;
  }
  state.waiting.set(message.id, message);
  if (state.lead === undefined) scout(state, ctx);
}

/** Section 2.4: asks for promises in a new ballot, if any message waits. */
function scout(state: Server, ctx: Ctx): void {
  ctx.clearTimer("patience");
  if (state.waiting.size === 0) return;
  const ballot = { round: state.durable.promised.round + 1, leader: ctx.self };
  state.lead = { ballot, promised: new Set(), adopted: [] };
  ctx.setTimer("patience", [300, 600]);
  send(state, ctx, { type: "p1a", ballot, after: lastOf(state.durable) });
}

/** The ballot in hand, if an answer is for it. Section 2.5: a later ballot pre-empts it, and this server waits a while. */
function leadOf(state: Server, ballot: Ballot, ctx: Ctx): Lead | undefined {
  const { lead } = state;
  if (lead === undefined || isLater(lead.ballot, ballot)) return undefined;
  if (!isLater(ballot, lead.ballot)) return lead;
  state.lead = undefined;
  ctx.setTimer("patience", [10, 200]);
  return undefined;
}

/** Sections 2.2 and 2.3: has values accepted in all open slots, first those that may have been chosen before. */
function propose(state: Server, lead: Lead, ctx: Ctx): void {
  const { durable, waiting } = state;
  const open = new Map<number, PValue>();
  for (const pvalue of lead.adopted) {
    const other = open.get(pvalue.slot);
    if (other === undefined || isLater(pvalue.ballot, other.ballot)) open.set(pvalue.slot, pvalue);
  }
  const after = lastOf(durable);
  const messages: Message[] = [];
  for (let slot = after + 1; slot <= Math.max(...open.keys(), ...durable.decided.keys()); slot++) {
    messages.push(durable.decided.get(slot) ?? open.get(slot)?.message ?? nothing);
  }
  const known = new Set(messages.map(({ id }) => id));
  messages.push(...waiting.values().filter(({ id }) => !known.has(id)));
  lead.proposals = new Map();
  for (const [index, message] of messages.entries()) {
    const slot = after + 1 + index;
    lead.proposals.set(slot, { message, accepted: new Set() });
    if (!send(state, ctx, { type: "p2a", ballot: lead.ballot, slot, message })) return;
  }
}

function decide(state: Server, slot: number, message: Message, ctx: Ctx): void {
  if (!state.durable.decided.has(slot)) ctx.append({ kind: "decided", slot, message });
  if (state.waiting.delete(message.id)) acknowledgeMessage(slot, message, ctx);
}

function acknowledgeMessage(slot: number, { id }: Message, ctx: Ctx): void {
  ctx.output("terminal", { type: "print", text: `ack ${id} ${slot}` });
}

/** The last slot up to which all are decided. */
function lastOf({ decided }: Pick<Server["durable"], "decided">): number {
  let slot = 0;
  while (decided.has(slot + 1)) slot++;
  return slot;
}

/** Section 2.1: a message that was decided in several slots counts once. */
function logOf({ decided }: Pick<Server["durable"], "decided">): string[] {
  const log = new Map<string, string>();
  for (let slot = 1; slot <= lastOf({ decided }); slot++) {
    const { id, text } = decided.get(slot) ?? nothing;
    if (id !== "" && !log.has(id)) log.set(id, text);
  }
  return [...log.values()];
}

function isLater(one: Ballot, other: Ballot): boolean {
  return one.round > other.round || (one.round === other.round && one.leader > other.leader);
}

function isMajority(servers: ReadonlySet<AgentId>, ctx: Ctx): boolean {
  return 2 * servers.size > ctx.targets("all").length;
}
