// GoOvid's paxos_client. It sends one command at a time to all replicas, and repeats it until a replica says that it
// was committed.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../../../core/contract/agent.ts";
import { defineAgent } from "../../../../core/definitions/define.ts";
import { text } from "../../../../core/contract/text.ts";
import { virtualIdAttr } from "../../../ids.ts";
import { replicasMax } from "../../../group/protocol.ts";
import { splitWord } from "../../../words.ts";
import { commandText, messageLengthMax, parseCommitted } from "./texts.ts";

/** How many commands may wait. Further ones are dropped. */
export const waitingMax = 1000;

/** The waits before a command is sent again, in multiples of `retryMs`: by default 1, 4, 8 and 16 s. */
const backOff: readonly number[] = [1, 4, 8, 16];

const attrsSchema = z.strictObject({
  myid: virtualIdAttr
    .describe("Its own id"),
  replicas: z.array(virtualIdAttr).min(1).max(replicasMax)
    .describe("All paxos_replicas"),
  mode: z.enum(["script", "manual"])
    .describe("script: issue commands by itself; manual: issue what the controller sends"),
  everyMs: z.int().min(1).max(3_600_000).default(1000)
    .describe("How often to issue a command in mode script"),
  requests: z.int().min(0).optional()
    .describe("How many commands to issue in mode script; by default, without end"),
  retryMs: z.int().min(1).max(3_600_000).default(1000)
    .describe("How long to wait before the first retry; later waits grow up to 16 times as long"),
});

const recordSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("issue"), message: z.string() }),
  z.object({ kind: z.literal("committed") }),
]);

interface Issued {
  /** How many commands were issued; also the number of the last one. */
  count: number;
  /** The messages of the commands that are not committed yet. The first one is the current command. */
  readonly waiting: string[];
}

const parts = {
  attrs: attrsSchema,
  protocol: { text },
  timers: ["retry", "issue"],
  record: recordSchema,
  // On disk, since replicas would take a number that was used before for a repeated command.
  durable: (): Issued => ({ count: 0, waiting: [] }),
  /** How often the current command was sent. */
  init: () => ({ sent: 0 }),
} as const;

type Client = StateOf<typeof parts>;
type ClientContext = ContextOf<typeof parts>;

export const paxosClient = defineAgent({
  ...parts,
  type: "paxos_client",
  doc:
    "GoOvid's client: sends commands to all paxos_replicas until each is committed, by itself or as the controller says.",
  ports: {
    1: "committed CLIENT REQ, from a replica",
    9: "issue M, from the controller",
  },
  apply(durable, record) {
    if (record.kind === "committed") durable.waiting.shift();
    else {
      durable.waiting.push(record.message);
      durable.count++;
    }
  },
  start(state, ctx) {
    askNextCommand(state, ctx);
    if (ctx.attrs.mode === "script") ctx.setTimer("issue", ctx.attrs.everyMs);
  },
  on: {
    text(state, message, ctx) {
      if (message.port === 1) return takeCommitted(state, message.text, ctx);
      const [order, rest] = splitWord(message.text);
      const fits = rest !== "" && rest.length <= messageLengthMax;
      if (message.port === 9 && order === "issue" && fits) issue(state, rest, ctx);
      else {
        const { port } = message;
        ctx.note("paxos.malformed", { from: ctx.from, port, text: message.text.slice(0, 80) });
      }
    },
  },
  onTimer: {
    retry: sendCommand,
    issue(state, ctx) {
      const { everyMs, requests = Infinity, myid } = ctx.attrs;
      const { count, waiting } = state.durable;
      if (count >= requests) return;
      if (waiting.length === 0) issue(state, `(${myid} : ${count + 1})`, ctx);
      ctx.setTimer("issue", everyMs);
    },
  },
  check({ durable: { waiting } }) {
    if (waiting.length > waitingMax) throw new Error(`${waiting.length} commands wait`);
  },
});

/** The number of the current command. */
function requestOf({ durable: { count, waiting } }: Client): number {
  return count - waiting.length + 1;
}

function issue(state: Client, message: string, ctx: ClientContext): void {
  if (state.durable.waiting.length >= waitingMax) return ctx.note("paxos.overflow", { message });
  ctx.append({ kind: "issue", message });
  if (state.durable.waiting.length === 1) askNextCommand(state, ctx);
}

/** Sends the first command that waits. */
function askNextCommand(state: Client, ctx: ClientContext): void {
  state.sent = 0;
  if (state.durable.waiting.length === 0) ctx.clearTimer("retry");
  else sendCommand(state, ctx);
}

/** Sends the current command to all replicas, and again if no answer comes. */
function sendCommand(state: Client, ctx: ClientContext): void {
  const { myid, replicas, retryMs } = ctx.attrs;
  const [message] = state.durable.waiting;
  if (message === undefined) return;
  const text = commandText({ client: myid, request: requestOf(state), message });
  for (const replica of replicas) ctx.send(replica, { type: "text", text });
  if (state.sent > 0) ctx.note("paxos.retry", { request: requestOf(state), sent: state.sent });
  const times = backOff[Math.min(state.sent, backOff.length - 1)] ?? 1;
  state.sent++;
  ctx.setTimer("retry", times * retryMs);
}

function takeCommitted(state: Client, text: string, ctx: ClientContext): void {
  const committed = parseCommitted(text);
  if (committed === undefined) {
    return ctx.note("paxos.malformed", { from: ctx.from, port: 1, text: text.slice(0, 80) });
  }
  const { client, request } = committed;
  // Several replicas may send this, and any of them late.
  if (client !== ctx.attrs.myid || request !== requestOf(state)) return;
  if (state.durable.waiting.length === 0) return;
  ctx.append({ kind: "committed" });
  ctx.note("paxos.committed", { request });
  askNextCommand(state, ctx);
}
