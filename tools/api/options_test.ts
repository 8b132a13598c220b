// Every public function refuses an unknown option. The compiler finds the functions that take
// options, so a new one fails here until it has a call below.

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { join } from "@std/path";
import ts from "typescript";
import { z } from "zod";
import * as agents from "../../agents/mod.ts";
import * as box from "../../box/mod.ts";
import * as clients from "../../client/mod.ts";
import config from "../../deno.json" with { type: "json" };
import * as ovid from "../../mod.ts";
import * as sim from "../../sim/mod.ts";
import { ROOT } from "../files.ts";
import { Exports } from "./exports.ts";

const stray = { stray: 1 };

/** No call may get as far as the network. */
const transport = { dial: () => Promise.reject(new Error("there is no network")) };
const addresses = { one: "127.0.0.1:1" };

const parts = {
  type: "note",
  keyedBy: "id",
  protocol: { save: z.object({ id: z.string() }), ok: z.object({}) },
  requests: { save: "ok" },
  asks: { save: "ok" },
  routes: ["next"],
  durable: z.object({ owner: z.string().default("") }),
  rows: { lines: { schema: z.object({}) } },
  index: ({ owner }) => ({ owner }),
  on: { save: (_, __, ctx) => ctx.answer({ type: "ok" }) },
};
const note = ovid.defineAgent({ ...parts });
const save = { type: "save", id: "a" };
const activity = { input: z.null(), output: z.null() };
const workflow = { type: "job", ...activity, *run() {} };
const grid = ovid.plainGrid({ notes: { type: "note", box: "b1" } });
const worldOf = (more = {}) => new ovid.World({ grid, definitions: [note], seed: 1n, ...more });

const inHandler = (act) => () => {
  const agent = ovid.defineAgent({ ...parts, on: { save: (_, __, ctx) => void act(ctx) } });
  ovid.rig(agent).request("web", save);
};

const inRun = (step) => () => {
  const runs = ovid.rig(ovid.defineWorkflow({
    ...workflow,
    protocol: parts.protocol,
    asks: parts.asks,
    routes: parts.routes,
    signals: { go: z.object({}) },
    children: { other: activity },
    *run(flow) {
      return yield* step(flow);
    },
  }));
  runs.request("web", { type: "start", key: "a", input: null });
  throw new Error(runs.request("web", { type: "status", key: "a" }).answer.error);
};

const inScript = (step) => () => {
  const script = sim.defineScriptedClient({
    name: "guest",
    *run(client) {
      yield* step(client);
    },
  });
  const simulation = { scriptedClients: [script] };
  const notes = { type: ovid.defineAgent({ ...parts, asks: {}, routes: [] }), box: addresses.one };
  return sim.simulate({ agents: { notes }, simulation }, {
    runs: 1,
    without: "all",
    shrink: false,
  });
};

/** Calls of the methods of a client, each with the arguments that come before its options. */
function callsOf(name: string, open, methods: Record<string, unknown[]>) {
  return Object.fromEntries(
    Object.entries(methods).map(([method, before]) => [`${name}.${method}`, async () => {
      await using stack = new AsyncDisposableStack();
      const result = open(stack)[method](...before, stray);
      await (result?.next?.() ?? result);
    }]),
  );
}

const agentClient = (stack) =>
  stack.use(new clients.AgentClient({ agent: "notes", boxes: [addresses.one], transport }));
const groupClient = (stack) =>
  stack.use(new clients.GroupClient({ replicas: addresses, transport }));
const gobbyClient = (stack) =>
  stack.use(new clients.GobbyClient({ servers: addresses, replicas: addresses, transport }));

const calls: Record<string, () => unknown> = {
  defineAgent: () => ovid.defineAgent({ ...parts, ...stray }),
  defineWorkflow: () => ovid.defineWorkflow({ ...workflow, ...stray }),
  defineService: () => box.defineService(stray),
  defineMachine: () => agents.defineMachine(stray),
  defineScenario: () => sim.defineScenario(stray),
  defineInvariant: () => sim.defineInvariant(stray),
  defineScriptedClient: () => sim.defineScriptedClient(stray),
  defineWorkload: () => sim.defineWorkload(stray),
  defineStandIn: () => sim.defineStandIn(stray),
  makeVrReplica: () => agents.makeVrReplica(stray),
  makePaxosMember: () => agents.makePaxosMember(stray),
  "Context.ask": inHandler((ctx) => ctx.ask("next", save, stray)),
  "Context.askTo": inHandler((ctx) => ctx.askTo("web", save, stray)),
  "Flow.signal": inRun((flow) => flow.signal("go", stray)),
  "Flow.ask": inRun((flow) => flow.ask("next", save, stray)),
  "Flow.child": inRun((flow) => flow.child("other", null, stray)),
  "ScriptedContext.list": inScript((client) => client.list("notes", stray)),
  "ScriptedContext.count": inScript((client) => client.count("notes", stray)),
  "ScriptedContext.subscribe": inScript((client) => client.subscribe("notes", stray)),
  "ScriptedContext.until": inScript((client) => client.until(() => true, stray)),
  "StandInContextOf.callBack"() {
    const standIn = sim.defineStandIn({
      name: "bank",
      callsBack: { notes: note },
      state: () => ({}),
      activities: { a: (_, __, context) => (context.callBack("notes", save, stray), null) },
    });
    const on = { save: (_, __, ctx) => (ctx.run("a", null), ctx.answer({ type: "ok" })) };
    const agent = ovid.defineAgent({ ...parts, on, activities: { a: activity } });
    ovid.rig(agent, { standIn }).request("web", save);
  },
  plainGrid: () => ovid.plainGrid({ notes: { type: "note", box: "b1", ...stray } }),
  rig: () => ovid.rig(note, stray),
  ...callsOf("Rig", () => ovid.rig(note), {
    request: ["web", save],
    list: [],
    count: [],
    countBy: ["owner"],
    sum: ["owner"],
  }),
  World: () => worldOf(stray),
  ...callsOf("World", () => worldOf(), { cut: ["b1", "b1"], heal: ["b1", "b1"], runUntil: [Date] }),
  ...callsOf("Operator", () => worldOf().operator, {
    list: ["notes"],
    count: ["notes"],
    countBy: ["notes", "owner"],
    sum: ["notes", "owner"],
  }),
  "SimulatedHttp.request": () => new sim.SimulatedHttp(worldOf()).request("notes", stray),
  simulate: () => sim.simulate("grid.json", stray),
  checkActivities: () => sim.checkActivities({}, stray),
  AgentClient: () => new clients.AgentClient(stray),
  ...callsOf("AgentClient", agentClient, {
    ask: [save],
    list: [],
    count: [],
    countBy: ["owner"],
    sum: ["owner"],
    subscribe: [],
  }),
  GroupClient: () => new clients.GroupClient(stray),
  ...callsOf("GroupClient", groupClient, { invoke: [1], reconfigure: [[]], members: [] }),
  ...callsOf("KvClient", (stack) => new clients.KvClient(groupClient(stack)), {
    get: ["a"],
    put: ["a", "b"],
    delete: ["a"],
    compareAndSwap: ["a", "b", "c"],
  }),
  GobbyClient: () => new clients.GobbyClient(stray),
  ...callsOf("GobbyClient", gobbyClient, {
    get: ["a"],
    put: ["a", "b"],
    delete: ["a"],
    deleteRange: [{ prefix: "" }],
    range: [{ prefix: "" }],
    prefix: ["a"],
    cas: ["a", 0, "b"],
    transaction: [{}],
    session: [],
    lock: ["a"],
    exclusive: ["a", Date],
    follow: ["a"],
    watch: [{ kind: "all" }],
    elect: ["a"],
    semaphore: ["a", 1],
    barrier: ["a", 1],
    holders: ["a"],
    status: [],
    events: [{ kind: "all" }, 1],
    compact: [1],
    raise: [1],
    members: [],
    reconfigure: [[]],
  }),
  tls: () => clients.tls(stray),
  loadGrid: () => box.loadGrid("absent.json", stray),
  startBox: () => box.startBox("absent.json", addresses.one, stray),
  startGrid: () => box.startGrid("absent.json", stray),
  applyGrid: () => box.applyGrid("absent.json", stray),
  backupGrid: () => box.backupGrid("absent.json", "absent", stray),
  releaseGrid: () => box.releaseGrid("absent.json", stray),
  restoreGrid: () => box.restoreGrid("absent.json", "absent", stray),
  writeKeys: () => box.writeKeys("absent.json", stray),
  revokeKeys: () => box.revokeKeys("absent.json", "ann", stray),
};

/** Objects of options inside others, and the second ones of methods that take two. */
const furtherCalls: Record<string, () => unknown> = {
  "RowCollection.list": inHandler((ctx) => ctx.rows.lines.list(stray)),
  "an activity": () => ovid.defineAgent({ ...parts, activities: { a: { ...activity, ...stray } } }),
  "a queue": () =>
    ovid.defineWorkflow({
      ...workflow,
      activities: { a: { ...activity, queue: { by: String, ...stray } } },
    }),
  "a network": () => worldOf({ network: stray }),
  "a disk's delay": () => worldOf({ disk: { sync: stray } }),
  "the rules of VR": () => agents.makeVrReplica({ rules: { ...agents.vrRules, ...stray } }),
  "the rules of Paxos": () => agents.makePaxosMember({ rules: { ...agents.paxosRules, ...stray } }),
  ...callsOf("the last argument of AgentClient", agentClient, {
    list: [{}],
    count: [{}],
    countBy: ["owner", {}],
    sum: ["owner", {}],
  }),
  ...callsOf("the steps of GobbyClient", gobbyClient, { transaction: [] }),
};

/** The functions that have no call above, each with the reason. */
const excused: Record<string, string> = {
  "BoxStarter.start": "Ovid calls it",
  "CheckActivitiesOptions.isTrue": "Ovid calls it",
  OvidError: "it takes the platform's ErrorOptions",
  RetryAfterError: "it takes the platform's ErrorOptions",
  StepFailedError: "it takes an error, which may have any fields",
  "TestGrid.client": "it needs running boxes",
};

/** The names of the public functions, constructors and methods that take an object of options. */
function findTakers(): string[] {
  const files = Object.entries(config.exports).map(([name, file]) => [name, join(ROOT, file)]);
  const takesOptions = (node: ts.Node) =>
    ts.isFunctionLike(node) &&
    node.parameters.some(({ name, type }) =>
      name.getText() === "options" || /^\{|Options\b/.test(type?.getText() ?? "") &&
        !/^(message|question|event)$/.test(name.getText())
    );
  const isPublic = (node) =>
    !node.name?.getText().startsWith("#") &&
    !ts.getJSDocTags(node).some(({ tagName }) => tagName.text === "internal");
  const names = new Exports(new Map(files)).all.flatMap(({ name, isValue, declared }) =>
    (declared.declarations ?? []).flatMap((node) => {
      if (ts.isFunctionDeclaration(node)) {
        return isValue && (name.startsWith("define") || takesOptions(node)) ? [name] : [];
      }
      const members = ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node)
        ? node.members.filter((member) => takesOptions(member) && isPublic(member))
        : [];
      return members.flatMap((member) =>
        member.name ? [`${name}.${member.name.getText()}`] : isValue ? [name] : []
      );
    })
  );
  return [...new Set(names)].sort();
}

Deno.test("each public function with options has a call that tries an unknown one", () => {
  assertEquals(findTakers(), Object.keys({ ...calls, ...excused }).sort());
});

Deno.test("each public function refuses an unknown option", async () => {
  for (const [name, call] of Object.entries({ ...calls, ...furtherCalls })) {
    const { message } = await assertRejects(async () => await call(), Error, undefined, name);
    assertMatch(`${name}: ${message}`, /unknown option "[\w.]*stray"/);
  }
});
