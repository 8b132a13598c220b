// The key-value store itself: a map that survives crashes. It executes each typed request at most once. GoOvid's texts
// carry no number, so they are executed as often as they come.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../../../core/contract/agent.ts";
import type { DeepReadonly } from "../../../../core/data/data.ts";
import { defineAgent } from "../../../../core/definitions/define.ts";
import { isToken, virtualId } from "../../../../core/id.ts";
import { pathAttr } from "../paths.ts";
import { splitWord } from "../../../words.ts";
import {
  type KvsCommand,
  type KvsOutcome,
  parseCommand,
  replyText,
  validateCommand,
} from "./command.ts";
import { kvsProtocol, type KvsRequest, type KvsRequestId, markOf } from "./protocol.ts";

/** The most characters that all keys and values may have together. */
export const storeLengthMax = 64 * 1024 * 1024;

/** How many origins may ever put something. */
export const originsMax = 10_000;

const record = z.object({
  key: z.string(),
  value: z.string(),
  /** The request's identity; undefined for a put that came as text. */
  mark: z.object({ origin: z.string(), session: z.int(), request: z.int() }).optional(),
});

interface Store {
  readonly entries: Map<string, string>;
  /** The characters of all keys and values. */
  length: number;
  /** The last put of each origin. Only stored puts are here, so the answer to each is known. */
  readonly lastPuts: Map<string, { readonly session: number; readonly request: number }>;
}

const parts = {
  attrs: z.strictObject({
    log: pathAttr.optional()
      .describe("A file for a readable copy of every put, below the box's data folder"),
  }),
  protocol: kvsProtocol,
  devices: ["file"],
  record,
  durable: (): Store => ({ entries: new Map(), length: 0, lastPuts: new Map() }),
} as const;

type Replica = StateOf<typeof parts>;
type ReplicaContext = ContextOf<typeof parts>;

export const kvsReplica = defineAgent({
  ...parts,
  type: "kvs_replica",
  doc:
    "Keeps keys and values on disk. With a log, every put is also written to it for people to read.",
  ports: { 1: "CLIENT put KEY VALUE or CLIENT get KEY; the answer goes to destination CLIENT" },
  apply(durable, { key, value, mark }) {
    durable.length += growth(durable, key, value);
    durable.entries.set(key, value);
    if (mark === undefined) return;
    durable.lastPuts.set(mark.origin, { session: mark.session, request: mark.request });
  },
  on: {
    put(state, message, ctx) {
      const outcome = putOnce(state, message, ctx);
      if (outcome !== undefined) ctx.reply({ type: "answer", ...markOf(message), outcome });
    },
    get(state, message, ctx) {
      ctx.reply({ type: "answer", ...markOf(message), outcome: get(state, message.key) });
    },
    text(state, message, ctx) {
      const [client, line] = splitWord(message.text);
      const command = parseCommand(line);
      if (command === undefined || !isToken(client)) {
        return ctx.note("kvs.malformed", { from: ctx.from, text: message.text.slice(0, 80) });
      }
      const outcome = command.type === "put"
        ? put(state, command, client, undefined, ctx)
        : get(state, command.key);
      ctx.send(virtualId(client), { type: "text", text: replyText(outcome) });
    },
  },
  onDevice: {
    file(_state, { path, reason }, ctx) {
      ctx.note("kvs.log_failed", { path, reason });
    },
  },
  check({ durable: { entries, length, lastPuts } }) {
    const found = [...entries].reduce((sum, [key, value]) => sum + key.length + value.length, 0);
    if (found !== length) {
      throw new Error(`the store has ${found} characters, and counts ${length}`);
    }
    if (length > storeLengthMax) throw new Error(`the store has ${length} characters`);
    if (lastPuts.size > originsMax) throw new Error(`${lastPuts.size} origins`);
  },
});

function growth({ entries }: DeepReadonly<Store>, key: string, value: string): number {
  const before = entries.get(key);
  return before === undefined ? key.length + value.length : value.length - before.length;
}

function get({ durable }: Replica, key: string): KvsOutcome {
  const value = durable.entries.get(key);
  return value === undefined ? { kind: "absent" } : { kind: "found", value };
}

/** Stores a value unless this request already did. Returns undefined if the origin no longer waits for the answer. */
function putOnce(
  state: Replica,
  message: Extract<KvsRequest, { type: "put" }>,
  ctx: ReplicaContext,
): KvsOutcome | undefined {
  const { lastPuts } = state.durable;
  const mark = markOf(message);
  const last = lastPuts.get(mark.origin);
  if (last !== undefined) {
    if (mark.session < last.session) return { kind: "outlived", session: last.session };
    if (mark.session === last.session) {
      if (mark.request < last.request) return undefined;
      if (mark.request === last.request) return { kind: "stored" };
    }
  } else if (lastPuts.size >= originsMax) {
    return { kind: "refused", why: `there are ${originsMax} clients already` };
  }
  return put(state, message, ctx.from, mark, ctx);
}

function put(
  { durable }: Replica,
  command: Extract<KvsCommand, { type: "put" }>,
  client: string,
  mark: KvsRequestId | undefined,
  ctx: ReplicaContext,
): KvsOutcome {
  const { key, value } = command;
  const problem = validateCommand(command);
  if (problem !== undefined) return { kind: "refused", why: problem };
  if (durable.length + growth(durable, key, value) > storeLengthMax) {
    return { kind: "refused", why: `the store is full, it has ${durable.length} characters` };
  }
  ctx.append({ key, value, mark });
  if (ctx.attrs.log !== undefined) {
    const line = `${client} put ${key} ${value}`;
    ctx.output("file", { type: "append", path: ctx.attrs.log, text: line, stamp: true });
  }
  return { kind: "stored" };
}
