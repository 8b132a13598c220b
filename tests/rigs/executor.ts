// One executor of an agent on three boxes. The test plays the group, the proxies, and the executor's replica.

import { z } from "zod";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { parseGrid } from "../../core/config/parse.ts";
import type { Json } from "../../core/data/data.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { type Rig, rig } from "../../sim/rig/rig.ts";
import { executorOf } from "../../agents/replicated/executor/executor.ts";
import { agentIn } from "../../core/host/inner_view.ts";

export const till = defineAgent({
  type: "till",
  protocol: {
    add: z.object({ amount: z.int(), note: z.string().optional() }),
    get: z.object({}),
    total: z.object({ total: z.int() }),
    /** Tells someone the time, after 30 ms. */
    ring: z.object({ to: z.string() }),
    spoil: z.object({ forGood: z.boolean() }),
    /** Appends without an answer. */
    drop: z.object({ amount: z.int() }),
    /** Writes to itself so often before it answers with a random number. */
    draw: z.object({ after: z.int() }),
  },
  timers: ["ring"],
  record: z.object({ amount: z.int(), note: z.string().optional() }),
  durable: () => ({ total: 0 }),
  apply: (durable, { amount }) => void (durable.total += amount),
  on: {
    add(state, { amount, note }, ctx) {
      ctx.append({ amount, ...note && { note } });
      ctx.reply({ type: "total", total: state.durable.total });
    },
    get: (state, _message, ctx) => ctx.reply({ type: "total", total: state.durable.total }),
    ring: (_state, { to }, ctx) => ctx.setTimer("ring", 30, to),
    spoil(_state, { forGood }, ctx) {
      if (forGood) ctx.fail("spoilt for good");
      throw new Error("spoilt");
    },
    drop: (_state, { amount }, ctx) => ctx.append({ amount }),
    draw(_state, { after }, ctx) {
      if (after > 0) return ctx.sendTo(ctx.self, { type: "draw", after: after - 1 });
      ctx.sendTo(agentId("ann"), { type: "total", total: Math.floor(ctx.random() * 1e9) });
    },
  },
  onTimer: {
    ring(_state, ctx, to = "") {
      ctx.note("rings");
      ctx.sendTo(agentId(to), { type: "total", total: ctx.wallNow });
    },
  },
  check({ durable }) {
    if (durable.total < 0) throw new Error("the till owes money");
  },
});

export const boxes = [1, 2, 3].map((port) => `127.0.0.1:${port}`);
export const proxy = (port: number) => `till/at/127.0.0.1:${port}`;

/** The clock leads on the first box, so the till prefers the second. */
export const follow = 'r1 follow {"leaderOrder":["till/r2of3","till/r3of3","till/r1of3"]}';

/** The first executor. Ann lives on a fourth box, the clock on the same boxes as the agent, and clients on none. */
export function executor(
  attrs: { readonly [name: string]: Json } = {},
  inner: AgentDefinition = till,
  boxesOfClock = boxes,
): Rig {
  const agents = {
    till: { type: "till", boxes },
    ann: { type: "dummy", box: "127.0.0.1:4" },
    clock: { type: "dummy", boxes: boxesOfClock },
  };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  const own = grid?.agents.get(agentId("till/1"));
  if (grid === undefined || own === undefined) throw new Error("expected an executor");
  const journal = {};
  const agent = rig(besideJournal(executorOf(inner, grid, new Map()), journal), {
    id: own.id,
    attrs: { ...own.attrs, ...attrs },
    peers: [...grid.agents.keys(), "till", "till/old", "guest"],
  });
  journals.set(agent, journal);
  return agent;
}

/** The agent that the rig's executor runs, if it runs one. */
export function innerAgentOf({ state }: Rig): ReturnType<typeof agentIn> {
  const definition = executorOf(till, { agents: new Map() } as never, new Map());
  return agentIn({ status: "running", state, definition });
}

const journals = new WeakMap<Rig, object>();

/** Lets an executor find a replica with this journal on its box. */
export function besideJournal(definition: AgentDefinition, journal: unknown): AgentDefinition {
  const neighbour = () => ({ status: "running", state: { application: { state: journal } } });
  const on: AgentDefinition["on"] = {
    ...definition.on,
    looked: (state, message, ctx) => {
      Object.assign(ctx.system, { neighbour });
      definition.on["looked"]?.(state, message, ctx);
    },
  };
  return { ...definition, on };
}

/** What the executor has sent since the last call: `r1 look {...}` for a message to its replica. */
export function told(agent: Rig): string[] {
  return agent.take().sent.map(({ to, message: { type, ...rest } }) => {
    const name = to.replace("till/", "").replace("of3", "").replace("127.0.0.1:", "");
    const asked: unknown = Reflect.get(Object(rest["command"]), "operation");
    const what = asked === undefined
      ? type.replace("ovid.", "")
      : `${rest["urgent"] === true ? "#" : ""}${rest["id"]}`;
    return `${name} ${what} ${JSON.stringify(asked ?? rest)}`;
  });
}

/** The group's answer to a request. Without a term, it is not known whether the operation was carried out. */
export function answer(agent: Rig, id: number, term?: number): void {
  const outcome = term === undefined
    ? { kind: "failed", certain: false, why: "no answer" }
    : { kind: "applied", result: { term } };
  agent.deliver("till/c1", { type: "result", id, outcome });
}

export const lead = (agent: Rig) => agent.deliver("till/r1of3", { type: "leading", leads: true });

export const looked = (agent: Rig, id: number, result: Json) =>
  agent.deliver("till/r1of3", { type: "looked", id, result: { format: 5, ...Object(result) } });

/** Gives the journal of the executor's replica a term and a state. Returns its answer to `copy`. */
export function setJournal(agent: Rig, term: number, durable: Json, version = 1) {
  Object.assign(journals.get(agent) ?? {}, { term, version, durable });
  return { term, version };
}

/** Makes an idle executor run the agent in a term. The latest request has the number that is returned. */
export function act(agent: Rig, term = 4, total?: number): number {
  agent.take();
  lead(agent);
  const id = Number(agent.take().sent[0]?.message["id"]);
  answer(agent, id, term);
  looked(agent, id + 1, total === undefined ? { term } : setJournal(agent, term, { total }));
  agent.take();
  return id + 1;
}

/** Sends the agent a message through the proxy of a box. */
export function mail(agent: Rig, message: AnyMessage, from = "ann", port = 2): void {
  agent.deliver(proxy(port), {
    type: "ovid.mail",
    door: proxy(port),
    from,
    message,
    number: 0,
    term: 0,
  });
}

export const add = (amount: number, note?: string) => ({
  type: "add",
  amount,
  ...note && { note },
});
export const get = { type: "get" };

export const hand = (port: number, to: string, total: number, term = 4) =>
  `at/${port} hand ${JSON.stringify({ term, to, message: { type: "total", total } })}`;
export const back = (port: number, from: string, message: Json) =>
  `at/${port} back ${JSON.stringify({ from, message, number: 0, term: 0 })}`;
export const confirm = (id: number) => `r1 leaderRead {"id":${id},"operation":{"kind":"confirm"}}`;
export function append(id: number, ...amounts: number[]): string {
  const records = amounts.map((amount) => JSON.stringify({ amount }));
  return `c1 ${id} ${JSON.stringify({ kind: "append", term: 4, records })}`;
}
