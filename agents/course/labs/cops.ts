// The servers and clients of the COPS lab: clusters that have copies of a key-value store, each divided into partitions.
// After Lloyd and others, "Don't Settle for Eventual: Scalable Causal Consistency for Wide-Area Storage with COPS"
// (2011), without its get transactions.
//
// Clusters reach each other only through the master, which may hold a message back. The first line at the terminal has
// the arguments of the program.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../../core/contract/agent.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import { unlessThrown } from "../../../core/error.ts";
import { type AgentId, agentId } from "../../../core/id.ts";

const version = z.int().min(0);
/** Versions of keys that a write depends on. */
const context = z.record(z.string(), version);
const write = z.object({ key: z.string(), value: z.string(), version, after: context });

type Write = DeepReadonly<z.infer<typeof write>>;

const protocol = {
  put: z.object({
    id: z.number(),
    key: z.string(),
    value: z.string(),
    putId: z.string(),
    after: context,
  }),
  putDone: z.object({ id: z.number(), version }),
  get: z.object({ id: z.number(), key: z.string() }),
  got: z.object({ id: z.number(), value: z.string(), version }),
  /** Answered once the server has this version of the key, or a later one. */
  check: z.object({ id: z.number(), key: z.string(), version }),
  checked: z.object({ id: z.number() }),
};

/** Servers add their number to a time, so that all clusters agree on the last writer. */
const timeUnit = 100_000;

const serverParts = {
  protocol,
  devices: ["terminal"],
  asks: { check: "checked" },
  init: () => ({
    clusters: 1,
    partitions: 1,
    time: 0,
    /** The version of each put, by client and request, so that a retry is not another write. */
    puts: new Map<string, number>(),
    values: new Map<string, Pick<Write, "value" | "version">>(),
    /** Writes of other clusters, and the checks that they still wait for. */
    waiting: new Map<Write, Set<number>>(),
  }),
} as const;

type Server = StateOf<typeof serverParts>;
type Ctx = ContextOf<typeof serverParts>;

/** `cops_server`; see the top of this file. */
export const copsServer = defineAgent({
  ...serverParts,
  type: "cops_server",
  doc: "A server of the course's COPS: one partition of one cluster.",
  on: {
    put(state, { id, key, value, putId, after }, ctx) {
      const request = `${ctx.from} ${id}`;
      const earlier = state.puts.get(request);
      if (earlier !== undefined) return ctx.answer({ type: "putDone", version: earlier });
      const version = ++state.time * timeUnit + Number(ctx.self);
      state.puts.set(request, version);
      commit(state, { key, value, version });
      ctx.answer({ type: "putDone", version });
      const write = JSON.stringify({ key, value, version, after });
      for (let cluster = 0; cluster < state.clusters; cluster++) {
        const other = serverOf(key, cluster, state.partitions);
        if (other === ctx.self) continue;
        const text = `route ${ctx.self} ${other} ${putId} ${write}`;
        ctx.output("terminal", { type: "print", text });
      }
    },
    get({ values }, { key }, ctx) {
      ctx.answer({ type: "got", ...values.get(key) ?? { value: "NONE", version: 0 } });
    },
    check({ values }, { key, version }, ctx) {
      // Without an answer, it is asked again.
      if ((values.get(key)?.version ?? 0) >= version) ctx.answer({ type: "checked" });
    },
  },
  onAnswer: {
    check(state, _answers, _ctx, { id }) {
      for (const [write, checks] of state.waiting) {
        if (checks.delete(id) && checks.size === 0) finishWrite(state, write);
      }
    },
  },
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type === "eof") return;
      const [verb, , clusters, partitions] = event.text.split(" ");
      if (verb === "server") {
        state.clusters = Number(clusters);
        state.partitions = Number(partitions);
      } else {
        // Another server has printed the write. Any other line must not cost this one its data.
        const found = unlessThrown(() => write.parse(JSON.parse(event.text)));
        if (found !== undefined) receive(state, found, ctx);
      }
    },
  },
});

/** A write of another cluster becomes visible only after the writes that it depends on. */
function receive(state: Server, write: Write, ctx: Ctx): void {
  const cluster = Math.floor(Number(ctx.self) / 1000);
  const checks = Object.entries(write.after).map(([key, version]) => {
    const server = serverOf(key, cluster, state.partitions);
    return ctx.askTo(server, { type: "check", key, version }, { retryMs: 20 });
  });
  state.waiting.set(write, new Set(checks));
  if (checks.length === 0) finishWrite(state, write);
}

function finishWrite(state: Server, write: Write): void {
  state.waiting.delete(write);
  commit(state, write);
}

/** The last writer wins, in all clusters alike. */
function commit(state: Server, { key, value, version }: Omit<Write, "after">): void {
  state.time = Math.max(state.time, Math.floor(version / timeUnit));
  if (version > (state.values.get(key)?.version ?? 0)) state.values.set(key, { value, version });
}

/** The server of a key in a cluster. Scripts rely on the place of a key that is a number. */
function serverOf(key: string, cluster: number, partitions: number): AgentId {
  let sum = Number(key);
  if (!Number.isSafeInteger(sum) || sum < 0) {
    sum = 0;
    for (const character of key) sum = (sum * 31 + (character.codePointAt(0) ?? 0)) % 65_521;
  }
  return agentId(String(1000 * cluster + sum % partitions));
}

/** `cops_client`: reads and writes in one cluster, and keeps track of what its next write depends on. */
export const copsClient = defineAgent({
  type: "cops_client",
  doc: "A client of the course's COPS.",
  protocol,
  devices: ["terminal"],
  asks: { put: "putDone", get: "got" },
  init: () => ({ cluster: 0, partitions: 1, after: new Map<string, number>() }),
  on: {},
  onAnswer: {
    put({ after }, [{ version }], ctx, { key }) {
      // The nearest dependency: this write depends on everything before it.
      after.clear();
      after.set(key, version);
      ctx.output("terminal", { type: "print", text: "putResult success" });
    },
    get({ after }, [{ value, version }], ctx, { key }) {
      if (version > 0) after.set(key, version);
      ctx.output("terminal", { type: "print", text: `getResult ${key} ${value}` });
    },
  },
  onDevice: {
    terminal(state, event, ctx) {
      if (event.type === "eof") return;
      const [verb, key = "", value = "", putId = ""] = event.text.trim().split(/\s+/);
      const server = serverOf(key, state.cluster, state.partitions);
      if (verb === "client") {
        state.cluster = Number(value);
        state.partitions = Number(putId);
      } else if (verb === "get") ctx.askTo(server, { type: "get", key });
      else if (verb === "put") {
        const after = Object.fromEntries(state.after);
        ctx.askTo(server, { type: "put", key, value, putId, after });
      }
    },
  },
});
