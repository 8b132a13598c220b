// Users may give their messages and fields the names that Ovid or JavaScript use themselves.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { asNew } from "../../agents/new_group.ts";
import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { Box } from "../../box/box.ts";
import { memoryJournal } from "../../box/journal/memory.ts";
import { AgentClient } from "../../client/agent_client.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { toJsonSchema } from "../../core/schema/schema.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { SimulatedHttp } from "../../sim/world/devices/http.ts";
import { World } from "../../sim/world/world.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { throwIfFailed } from "../rigs/box_failure.ts";
import { slow, verySlow } from "../rigs/slow.ts";
import { Stepper } from "../rigs/stepper.ts";
import { deployments } from "./deployments.ts";
import { probe } from "./probe.ts";

function programOf(agents: object, types) {
  const { grid, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  const own = types.map((each) => [each.type, each]);
  const definitions = withParts(new Map([...builtIns, ...own]), grid);
  return { grid: asNew(grid, definitions), laterGrid: grid, definitions };
}

const workflow = defineWorkflow({ type: "flow", input: z.null(), output: z.null(), *run() {} });
const { definitions } = programOf({ probe: { type: "probe", ...deployments.shards } }, [probe]);
const ownMessages = [...definitions.values(), workflow]
  .flatMap(({ protocol }) => Object.entries(protocol));
const otherNames = [
  ...Object.getOwnPropertyNames(Object.prototype),
  ..."then toJSON length prototype hello mail msg trace chatroom events list count".split(" "),
  ..."failure receipt error code why asked field packed items next entities health".split(" "),
];
const usable = (names: string[]) =>
  [...new Set(names)].filter((name) => !name.startsWith("ovid.") && name !== "__proto__");
const messageNames = usable([...ownMessages.map(([name]) => name), ...otherNames]);
const fieldNames = usable([
  ...ownMessages.flatMap(([, schema]) => Object.keys(toJsonSchema(schema)?.properties ?? {})),
  ...otherNames,
]).filter((name) => name !== "type" && name !== "key");

const tableOf = (names: string[], valueOf) =>
  Object.fromEntries(names.map((name) => [name, valueOf(name)]));

/** Each name is once a request, and once an answer. */
const roles = {
  requests: tableOf(messageNames, () => "echoed"),
  answers: Object.fromEntries(messageNames.map((name) => [`for_${name}`, name])),
};

/** `back` answers each request with its fields. `front` first asks `back`, in the way that the key says. */
function echoes(requests: Record<string, string>, fields: string[]) {
  const types = Object.keys(requests);
  const schema = z.object({ key: z.string(), ...tableOf(fields, () => z.json()) });
  const shared = {
    keyedBy: "key",
    protocol: tableOf(Object.entries(requests).flat(), () => schema),
    requests,
    durable: z.object({}),
  };
  const echo = (_, message, ctx) => ctx.answer({ ...message, type: requests[message.type] });
  const ask = (_, message, ctx) =>
    void ctx.ask("back", message, { durable: ctx.key === "durable" });
  return [
    defineAgent({ ...shared, type: "back", on: tableOf(types, () => echo) }),
    defineAgent({
      ...shared,
      type: "front",
      strict: false,
      asks: requests,
      on: tableOf(types, () => ask),
      onAnswer: tableOf(types, () => (_, [answer], ctx) => ctx.answer(answer)),
    }),
  ];
}

const line = { port: 1, text: " one\ntwo " };
const trials = {
  ...tableOf(Object.keys(roles), (role) => ({ requests: roles[role], bodies: [line] })),
  fields: {
    requests: { echo: "echoed" },
    bodies: [7, 7, " a\nb ", true, null, { a: [1] }].map((value) =>
      tableOf(fieldNames, () => value)
    ),
  },
};

async function checkEchoes({ requests, bodies }, ask): Promise<void> {
  for (const [type, answer] of Object.entries(requests)) {
    for (const key of ["plain", "durable"]) {
      for (const body of bodies) {
        assertEquals(await ask(type, { ...body, key }), { ...body, key, type: answer }, type);
      }
    }
  }
}

function behindGateway(agents: object, types) {
  const attrs = { port: 80, expose: Object.keys(agents) };
  const web = { type: "gateway", box: "127.0.0.1:4", attrs };
  const world = new World({ ...programOf({ ...agents, web }, types), seed: 1n });
  const http = new SimulatedHttp(world);
  world.start();
  const headers = { host: "localhost", "content-type": "application/json" };
  const post = (path: string, fields: object) => {
    const body = JSON.stringify(fields);
    const exchange = http.request("web", { method: "POST", path, body, headers });
    world.runUntil(() => exchange.state !== "open", { withinMs: 70_000 });
    return exchange.json;
  };
  return { world, post };
}

for (const where of ["one box", "three boxes", "shards"]) {
  for (const [what, trial] of Object.entries(trials)) {
    const home = deployments[where];
    const agents = { front: { type: "front", ...home }, back: { type: "back", ...home } };
    const types = () => echoes(trial.requests, Object.keys(trial.bodies[0]));

    slow.test(`any name works for ${what}: ${where}, simulated, through a gateway`, async () => {
      const { post } = behindGateway(agents, types());
      // The body of an answer has no type.
      await checkEchoes(
        trial,
        (type, body) => ({ ...post(`/front/${type}`, body), type: trial.requests[type] }),
      );
    });

    verySlow.test(`any name works for ${what}: ${where}, real, through a client`, async () => {
      const { grid, definitions } = programOf(agents, types());
      const transport = new MemoryNetwork();
      const log = tableOf(["debug", "info", "warn", "error"], () => () => {});
      await using open = new AsyncDisposableStack();
      for (const box of grid.boxes) {
        const options = { box, grid, definitions, transport, journal: memoryJournal(), log };
        const started = await Box.start({ ...options, seed: 1n });
        await throwIfFailed(open.adopt(started, () => started.close()));
      }
      const options = { agent: "front", boxes: grid.boxes, transport, deadlineMs: 60_000 };
      const client = open.adopt(new AgentClient(options), (each) => each.close());
      await checkEchoes(trial, (type, body) => client.ask({ ...body, type }));
    });
  }
}

Deno.test("work with the name of an inherited method has no handler unless it is given one", () => {
  for (const name of usable(Object.getOwnPropertyNames(Object.prototype))) {
    const agent = new Stepper(defineAgent({
      type: "own",
      protocol: tableOf(["go", "ok", name], () => z.object({})),
      requests: { go: "ok" },
      asks: { [name]: "ok" },
      activities: { [name]: { input: z.null(), output: z.null() } },
      on: {
        go(_state, _message, ctx) {
          ctx.run(name, null);
          ctx.ask("peer", { type: name }, { durable: true, timeoutMs: 10 });
          ctx.answer({ type: "ok" });
        },
      },
      onResult: {},
      onTimeout: {},
    }));
    agent.request("ann", 1, { type: "go" });
    const [{ id, run }] = agent.started();
    agent.end({ type: "failed", id, run, error: "down", isFinal: true });
    agent.advance(10);
    const { questions, unhandled } = agent.status["ovid.pending"];
    assertEquals([questions, unhandled], [0, 1], name);
  }
});

slow.test("an order asks two workflows by one schema, and has a cancel of its own", () => {
  const order = defineAgent({
    type: "order",
    keyedBy: "order",
    protocol: {
      place: z.object({ order: z.string(), cents: z.int() }),
      cancel: z.union([
        z.object({ order: z.string(), reason: z.string() }), // From a client.
        z.strictObject({ key: z.string() }), // To a workflow.
      ]),
      ok: z.object({}),
      start: z.object({ key: z.string(), input: z.unknown(), wait: z.boolean().optional() }),
      run: z.object({ status: z.string(), output: z.unknown().optional() }),
    },
    requests: { place: "ok", cancel: "ok" },
    fromClients: ["place", "cancel"],
    asks: { start: "run", cancel: "run" },
    durable: z.object({ reason: z.string().optional() }),
    on: {
      place(_, { order, cents }, ctx) {
        ctx.ask("deliveries", { type: "start", key: order, input: { order } });
        ctx.ask("invoices", { type: "start", key: order, input: { order, cents } });
        ctx.answer({ type: "ok" });
      },
      cancel(_, message, ctx) {
        if ("reason" in message) ctx.update({ reason: message.reason });
        ctx.ask("deliveries", { type: "cancel", key: ctx.key });
        ctx.answer({ type: "ok" });
      },
    },
  });
  const flowOf = (type: string, input, ms: number) =>
    defineWorkflow({
      type,
      input,
      output: input,
      *run(flow, given) {
        yield* flow.sleep(ms);
        return given;
      },
    });
  const { world, post } = behindGateway({
    orders: { type: "order", ...deployments.shards, shard: { by: "order", into: 2 } },
    deliveries: { type: "delivery", ...deployments["one box"] },
    invoices: { type: "invoice", ...deployments["three boxes"] },
  }, [
    order,
    flowOf("delivery", z.object({ order: z.string() }), 3_600_000),
    flowOf("invoice", z.object({ order: z.string(), cents: z.int() }), 1),
  ]);
  post("/orders/place", { order: "a", cents: 5 });
  world.runFor(2000);
  assertEquals(post("/invoices/result", { key: "a" }).output, { order: "a", cents: 5 });
  for (const wrong of [{ key: "a" }, { key: "a", order: "a" }]) {
    assertEquals(post("/orders/cancel", wrong).code, "invalid");
  }
  post("/orders/cancel", { order: "a", reason: "too late" });
  assertEquals(post("/deliveries/result", { key: "a" }).status, "cancelled");
});
