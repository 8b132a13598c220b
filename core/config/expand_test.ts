import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { namesOn } from "../grid/grid.ts";
import { agentId } from "../id.ts";
import { noFields } from "../schema/schema.ts";
import { checkGrid } from "./check.ts";
import { parseGrid } from "./parse.ts";
import { describeProblem } from "./problem.ts";
import {
  builtInComposites,
  defineService,
  type ServiceAgents,
  type ServiceOptions,
  type Services,
} from "./composite.ts";

const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];
const locks = { type: "gobby", boxes };
const dummy = { type: "dummy", box: "127.0.0.1:5004" };

/** What is wrong with a grid of these agents. */
function problemsOf(agents: unknown, services?: Services): string[] {
  const text = JSON.stringify(agents);
  const { draft, source, problems } = parseGrid(text, "g.json", services && { services });
  const known = { attrs: { "~standard": { version: 1, vendor: "", validate: Object } } } as const;
  const lookUp = (type: string) =>
    /^(dummy|gobby_server|paxos_member|vr_client)$/.test(type)
      ? { type, doc: "", attrs: known.attrs }
      : undefined;
  const checked = checkGrid(draft, source, { lookUp, known: ["dummy"] });
  return [...problems, ...checked].map((each) => describeProblem(each).replace(/^\S+ /, ""));
}

Deno.test("parseGrid: a Gobby in one entry becomes a server, a client and a replica on each box", () => {
  const { grid, draft } = parseGrid(JSON.stringify({ locks, dummy }), "g.json");
  assert(grid !== undefined);
  const names = ["s", "g", "r"];
  assertEquals([...grid.agents.keys()].map(String), [
    ...[1, 2, 3].flatMap((number) => names.map((name) => `locks/${name}${number}`)),
    "dummy",
  ]);
  assertEquals(grid.boxes.map(String), [...boxes, dummy.box]);
  const written = [...draft.agents.values()].filter(({ owner }) => owner === undefined);
  assertEquals(written.map(({ id }) => String(id)), ["locks", "dummy"]);
  const server = grid.agents.get(agentId("locks/s2"));
  assertEquals([server?.type, server?.box].map(String), ["gobby_server", boxes[1]]);
  assertEquals(server?.attrs, {
    servers: ["locks/s1", "locks/s2", "locks/s3"],
    ...{ group: "locks/g2", replica: "locks/r2", leaseMs: 1000, maxLeaseMs: 1000 },
  });
});

Deno.test("parseGrid: boxes beyond a composite's replicas have spares", () => {
  const attrs = { replicas: 2, leaseMs: 500 };
  const { grid } = parseGrid(JSON.stringify({ locks: { ...locks, attrs } }), "g.json");
  const attrsOf = (id: string) => grid?.agents.get(agentId(id))?.attrs;
  assertEquals(attrsOf("locks/r3")?.replicas, ["locks/r1", "locks/r2"]);
  assertEquals(attrsOf("locks/g1")?.replicas, ["locks/r1", "locks/r2", "locks/r3"]);
  assertEquals(attrsOf("locks/s1")?.leaseMs, 500);
});

Deno.test("checkGrid: errors in a composite point at what was written", () => {
  assertEquals(problemsOf({ locks }), []);
  assertEquals(problemsOf({ locks: { ...locks, attrs: { replicas: 4 } } }), [
    "locks cannot become the agents of gobby: attrs.replicas is 4, but it has 3 boxes",
  ]);
  assertEquals(problemsOf({ locks: { ...locks, attrs: { lease: 1 } } }), [
    'locks.attrs.lease is not known to gobby, expected one of replicas, leaseMs. Did you mean "leaseMs"?',
  ]);
  assertEquals(problemsOf({ locks: { ...locks, attrs: { leaseMs: 0 } } }), [
    "locks.attrs.leaseMs is 0, expected a whole number from 1",
  ]);
  assertEquals(problemsOf({ locks: { ...locks, boxes: ["10.0.0.1:5000"] } }), [
    'locks.boxes[0] is "10.0.0.1:5000", expected a loopback address such as 127.0.0.1. To use other addresses, add "security" to the grid, or pass `insecure`',
  ]);
});

Deno.test("parseGrid: boxes are an array of different addresses, in the place of box", () => {
  const [box = ""] = boxes;
  assertEquals(problemsOf({ locks: { ...locks, box } }), [
    'locks.box cannot be used with "boxes". Remove one of the two, since the data of one box cannot be divided',
  ]);
  assertEquals(problemsOf({ locks: { ...locks, boxes: [box, box] } }), [
    'locks.boxes[1] repeats "127.0.0.1:5001". List each box once',
  ]);
  for (const wrong of [[], box, Array.from({ length: 100 }, () => box)]) {
    const [problem = ""] = problemsOf({ locks: { ...locks, boxes: wrong } });
    assert(problem.endsWith("expected an array of the addresses of 1 to 99 boxes"), problem);
  }
});

Deno.test("parseGrid: an agent on several boxes has an executor, a client and a journal on each, and a proxy everywhere", () => {
  const user = { type: "dummy", box: "127.0.0.1:5004", routes: { to: { one: 0 } } };
  const one = { type: "dummy", boxes, attrs: { a: 1 }, routes: { back: { user: 0 } } };
  assertEquals(problemsOf({ one, user }), []);
  const { grid } = parseGrid(JSON.stringify({ one, user }), "g.json");
  assert(grid !== undefined);
  assertEquals([...grid.agents.keys()].map(String), [
    ...[1, 2, 3].flatMap((number) => [`one/${number}`, `one/c${number}`, `one/r${number}of3`]),
    "user",
    ...[...boxes, user.box].map((box) => `one/at/${box}`),
  ]);
  const executor = grid.agents.get(agentId("one/2"));
  assertEquals(executor?.attrs, {
    name: "one",
    client: "one/c2",
    replica: "one/r2of3",
    agent: { a: 1 },
  });
  assertEquals(executor?.routes.size, 1);
});

Deno.test("parseGrid: an agent that gets more boxes keeps the replicas that it began with", () => {
  const one = { type: "dummy", boxes: [...boxes, "127.0.0.1:5009"], founders: 3 };
  const { grid } = parseGrid(
    JSON.stringify({ one, two: { ...one, shard: { by: "key", into: 4 } } }),
    "g.json",
  );
  const attrsOf = (id: string) => Object(grid?.agents.get(agentId(id))?.attrs);
  const founders = ["one/r1of3", "one/r2of3", "one/r3of3"];
  for (const number of [1, 2, 3, 4]) {
    assertEquals(attrsOf(`one/r${number}of3`).replicas, founders);
    assertEquals(attrsOf(`one/c${number}`).joins, true);
    assertEquals(attrsOf(`one/c${number}`).replicas, [...founders, "one/r4of3"]);
  }
  const second = [2, 3, 1].map((number) => `two/key/2of4/r${number}of3`);
  assertEquals(attrsOf("two/key/2of4/r4of3").replicas, second);
  for (const founders of [0, 5, 1.5, "3", null]) {
    const [problem = ""] = problemsOf({ one: { ...one, founders } });
    assert(problem.endsWith("expected the number of boxes that it began with, 1 to 4"), problem);
  }
  const [alone] = problemsOf({ one: { type: "dummy", box: boxes[0], founders: 1 } });
  assert(alone?.includes('one.founders needs "boxes"'), alone);
});

Deno.test("parseGrid: each shard of an agent is led by another box at first, and one proxy leads to all", () => {
  const one = { type: "dummy", boxes, shard: { by: "key", into: 4 } };
  const { grid } = parseGrid(JSON.stringify({ one }), "g.json");
  const leaders = [1, 2, 3, 4].map((number) =>
    Object(grid?.agents.get(agentId(`one/key/${number}of4/c1`))?.attrs.replicas)[0]
  );
  assertEquals(leaders, [1, 2, 3, 1].map((box, index) => `one/key/${index + 1}of4/r${box}of3`));
  const proxy = grid?.agents.get(agentId(`one/at/${boxes[0]}`));
  const executors = [1, 2, 3, 4].map((number) =>
    [1, 2, 3].map((box) => `one/key/${number}of4/${box}`)
  );
  assertEquals(proxy?.attrs, { actors: executors, by: "key" });
});

Deno.test("checkGrid: every message says by a field which shard it is for", () => {
  const one = { type: "store", boxes, shard: { by: "key", into: 4 } };
  const { draft, source } = parseGrid(JSON.stringify({ one }), "g.json");
  const key = z.string();
  const protocol = {
    get: z.object({ key }),
    list: z.object({ from: key }),
    clear: z.object({ key: key.optional() }),
    either: z.union([z.object({ key }), z.object({ key, value: key })]),
    // What it only sends does not matter.
    value: z.object({ value: key }),
  };
  const { value: _, ...on } = protocol;
  const shape = { type: "store", doc: "", attrs: noFields, protocol, on };
  const problems = checkGrid(draft, source, { lookUp: () => shape, known: [] });
  assertEquals(
    problems.map((problem) => describeProblem(problem).replace(/^\S+ /, "")),
    ["list", "clear"].map((message) =>
      `one.shard is by "key", which the message "${message}" of store does not require, ` +
      "expected a field that all its messages require"
    ),
  );
});

Deno.test("checkGrid: a sharded agent's request may share its name with a question", () => {
  const one = { type: "order", boxes, shard: { by: "order", into: 4 } };
  const { draft, source } = parseGrid(JSON.stringify({ one }), "g.json");
  const on = { cancel: z.union([z.object({ order: z.string() }), z.object({ key: z.string() })]) };
  const shape = { type: "order", doc: "", attrs: noFields, keyedBy: "order", protocol: on, on };
  const isRefused = (asks) =>
    checkGrid(draft, source, { lookUp: () => ({ ...shape, asks }), known: [] })
      .some((problem) => describeProblem(problem).includes("does not require"));
  assertEquals([isRefused({ cancel: "run" }), isRefused({})], [false, true]);
});

Deno.test("checkGrid: a key whose members can be written in another order fails the check alone", () => {
  const one = { type: "store", boxes, shard: { by: "key", into: 4 } };
  const { draft, source } = parseGrid(JSON.stringify({ one }), "g.json");
  const verdictOf = (key: z.ZodType) => {
    const protocol = { get: z.object({ key }) };
    const shape = { type: "store", doc: "", attrs: noFields, protocol, on: protocol };
    return checkGrid(draft, source, { lookUp: () => shape, known: [] })
      .map(({ severity, stopsCode }) => [severity, stopsCode]);
  };
  const [text, pair] = [z.string(), z.object({ shop: z.string(), user: z.int() })];
  for (const key of [text, z.int(), z.tuple([text, z.int()]), z.object({ shop: text })]) {
    assertEquals(verdictOf(key), []);
  }
  const loose = [pair, pair.nullable(), z.array(pair), z.tuple([text, pair]), z.record(text, text)];
  for (const key of [...loose, z.object({ pair })]) {
    assertEquals(verdictOf(key), [["warning", true]]);
  }
});

Deno.test("checkGrid: an agent with a device of a single box cannot live on several", () => {
  const { draft, source } = parseGrid(JSON.stringify({ one: { type: "tty", boxes } }), "g.json");
  const shape = { type: "tty", doc: "", attrs: noFields, devices: ["terminal"] };
  const [problem, ...others] = checkGrid(draft, source, { lookUp: () => shape, known: [] });
  assertEquals(others, []);
  assertEquals(
    problem && describeProblem(problem).replace(/^\S+ /, ""),
    "one.boxes cannot be used with tty, which has the device terminal of a single box. " +
      'Use "box", or move the device to another agent that sends to this one',
  );
});

/** What a grid of one entry, a service, becomes. */
function expandWith(expand: ServiceOptions<unknown>["expand"], attrs = {}) {
  const schema = z.object({ workers: z.int() }).partial();
  const pool = defineService({ type: "pool", doc: "", attrs: schema, expand });
  const services = new Map([...builtInComposites, [pool.type, pool]]);
  const agents = { jobs: { type: "pool", boxes, attrs, routes: { out: { dummy: 0 } } }, dummy };
  return {
    problems: problemsOf(agents, services),
    grid: parseGrid(JSON.stringify(agents), "g.json", { services }).grid,
  };
}

Deno.test("defineService: an entry becomes agents, agents on several boxes, and other composites", () => {
  const { problems, grid } = expandWith(({ name, boxes: [box = ""] }) => ({
    worker: { type: "dummy", box, routes: { desk: [`${name}/desk`] } },
    desk: { type: "dummy", boxes },
    locks: { type: "gobby", boxes: [box] },
  }));
  assertEquals(problems, []);
  const names = [...grid?.agents.keys() ?? []].map((id) => id.split("/").slice(0, 3).join("/"));
  assertEquals(
    [...new Set(names)],
    [
      ...["jobs/worker", "jobs/desk/1", "jobs/desk/c1", "jobs/desk/r1of3"],
      ...[2, 3].flatMap((box) => ["", "c", "r"].map((part) => `jobs/desk/${part}${box}`)),
      ...["s1", "g1", "r1"].map((part) => `jobs/locks/${part}`),
      ...["dummy", "jobs/desk/at"],
    ].map((name) => /r[23]$/.test(name) ? `${name}of3` : name),
  );
  const worker = grid?.agents.get(agentId("jobs/worker"));
  assertEquals([...worker?.routes.keys() ?? []].map(String), ["out", "desk"]);
});

Deno.test("defineService: whatever is wrong with a composite is an error of its entry", () => {
  const [box = ""] = boxes;
  const cannot = "jobs cannot become the agents of pool: ";
  const wrong: [ServiceAgents, string][] = [
    [{ a: { type: "dummy" } }, `${cannot}jobs/a has no "box", expected the address of a box`],
    [
      { a: { type: "dummy", box: "127.0.0.1:9" } },
      `${cannot}jobs/a lives on 127.0.0.1:9, expected one of ${boxes.join(", ")}`,
    ],
    [
      {},
      `${cannot}expand() has returned a value of type Object, expected an object with at least one agent`,
    ],
    [{ a: { type: "pool", box } }, `${cannot}pool is a part of itself`],
    [{ a: { type: "dumy", box } }, 'jobs/a.type is "dumy", expected dummy. Did you mean "dummy"?'],
  ];
  for (const [agents, problem] of wrong) {
    assertEquals(expandWith(() => agents).problems, [problem]);
  }
  const { problems } = expandWith(() => ({}), { workers: "many" });
  assertEquals(problems, ['jobs.attrs.workers is "many", expected a number']);
});

Deno.test("parseGrid: an agent with its old box beside its boxes has its old data there", () => {
  const one = { type: "dummy", box: dummy.box, boxes };
  const { grid } = parseGrid(JSON.stringify({ one }), "g.json");
  const old = grid?.agents.get(agentId("one/old"));
  assertEquals([old?.type, old?.box].map(String), ["dummy#former", dummy.box]);
  assertEquals(grid?.agents.get(agentId("one/2"))?.attrs.former, "one/old");
  assertEquals(problemsOf({ one: { ...one, shard: { by: "key", into: 2 } } }), [
    'one.box cannot be used with "shard". Remove one of the two, since the data of one box cannot be divided',
  ]);
});

Deno.test("parseGrid: one word chooses the protocol of an agent on several boxes", () => {
  const one = { type: "dummy", boxes, consensus: "paxos" };
  const { grid } = parseGrid(JSON.stringify({ one }), "g.json");
  assertEquals(grid?.agents.get(agentId("one/p1of3"))?.type, "dummy#paxos");
  assertEquals(problemsOf({ one: { ...one, consensus: "raft" } }), [
    'one.consensus is "raft", expected one of vr, paxos',
  ]);
  assertEquals(problemsOf({ one: { type: "dummy", box: boxes[0], consensus: "vr" } }), [
    'one.consensus needs "boxes". Use "boxes" in place of "box", or remove "consensus"',
  ]);
  assertEquals(problemsOf({ locks: { ...locks, consensus: "vr" } }), [
    "locks.consensus cannot be used with gobby. Remove it",
  ]);
});

Deno.test("parseGrid: no other agent has the name of a part of a composite", () => {
  const dummy = { type: "dummy", box: boxes[0] };
  assertEquals(problemsOf({ "locks/x": dummy, locks, "dummy/x": dummy, dummy }), [
    'locks/x has a name reserved for the parts of "locks". Choose one that does not begin with "locks/"',
  ]);
});

Deno.test("checkGrid: routes lead to the agents of a composite, not to the composite", () => {
  const to = (agent: string) => ({
    ...{ type: "dummy", box: boxes[0] },
    routes: { there: { [agent]: 0 } },
  });
  assertEquals(
    problemsOf({ locks: { ...locks, boxes: boxes.slice(0, 1) }, x: to("locks/s1") }),
    [],
  );
  const [problem] = problemsOf({ locks: { ...locks, boxes: boxes.slice(0, 1) }, x: to("locks") });
  assertEquals(
    problem,
    'x.routes.there names agent "locks", expected one of locks/s1, locks/g1, locks/r1, x. ' +
      'Did you mean "locks/s1" or "locks/g1" or "locks/r1"?',
  );
});

Deno.test("namesOn() names an agent on several boxes once for each", () => {
  const { grid } = parseGrid(
    JSON.stringify({
      locks,
      votes: { type: "./votes.ts", boxes, shard: { by: "topic", into: 2 } },
      tickets: { type: "./tickets.ts", boxes },
      "jobs/mail": { type: "dummy", box: boxes[0] },
      other: { type: "dummy", box: "127.0.0.1:5004" },
    }),
    "g.json",
  );
  assert(grid !== undefined);
  const names = grid.boxes.map((box) => namesOn(grid, box));
  const everywhere = ["locks", "votes/topic/1of2", "votes/topic/2of2", "tickets"];
  assertEquals(names, [[...everywhere, "jobs/mail"], everywhere, everywhere, ["other"]]);
});
