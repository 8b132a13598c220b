import { assertEquals } from "@std/assert";
import { z } from "zod";
import { checkSimulation } from "./check.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { describeProblem } from "../../core/config/problem.ts";
import type { AgentShape, LookUp } from "../../core/config/shape.ts";
import { simulationLimits } from "../../core/config/simulation.ts";

const shapes: Record<string, AgentShape> = {
  tty: { type: "tty", doc: "Types.", attrs: z.object({}), devices: ["terminal"], on: {} },
  store: { type: "store", doc: "Keeps.", attrs: z.object({}), on: { put: 1, get: 1 } },
};

const lookUp: LookUp = (type) => shapes[type];
const agents = {
  user: { type: "tty", box: "127.0.0.1:5000" },
  kv: { type: "store", box: "127.0.0.1:5001" },
  kv2: { type: "store", box: "127.0.0.1:5001" },
  lost: { type: "nothing", box: "127.0.0.1:5001" },
};
const terminal = { type: "terminal", agents: ["user"], lines: ["hello"] };
const get = { message: { type: "get" }, answers: ["got"] };
const mail = { type: "mail", to: "kv", messages: [get] };

/** The problems of a simulation, without their places. */
function words(simulation: unknown): string[] {
  const { draft, grid, problems, source } = parseGrid(
    JSON.stringify({ agents, simulation }),
    "g.json",
  );
  // A box ignores it.
  assertEquals([problems, grid === undefined], [[], false]);
  return checkSimulation(draft, source, lookUp).problems.map((problem) => {
    assertEquals(problem.line, 1);
    return describeProblem(problem).replace(/^g\.json:1:\d+: simulation/, "");
  });
}

function filled(simulation: unknown): unknown {
  const { draft, source } = parseGrid(JSON.stringify({ agents, simulation }), "g.json");
  return checkSimulation(draft, source, lookUp).simulation;
}

Deno.test("checkSimulation: fills in what is left out", () => {
  assertEquals(filled({ workload: "./own.ts" }), {
    workload: "./own.ts",
    invariants: [],
    faults: { spares: [] },
    sometimes: [],
  });
  assertEquals(filled({ workload: terminal }), {
    workload: { ...terminal, requests: [1, 20], keys: [1, 3] },
    invariants: [],
    faults: { spares: [] },
    sometimes: [],
  });
});

Deno.test("checkSimulation: allows all that there is", () => {
  const templates = {
    operation: { kind: "add", amount: "{amount}" },
    answers: { got: "{reply.x}" },
  };
  const faults = {
    spares: ["loss", "jump"],
    victims: ["kv"],
    disks: { agents: ["kv", "user"], max: 1 },
    quorum: { agents: ["user", "kv"], size: 2 },
  };
  const lines = [
    '{key} {value} {amount} {"any": 1}',
    { line: "no answers", answers: [] },
    { line: "{key}", operation: "{key}", answers: { "{key} {text}": { n: "{text}" }, x: null } },
  ];
  const many = {
    ...mail,
    to: ["kv", "kv2"],
    messages: [{ ...get, ...templates }],
    clients: [2, 2],
  };
  for (
    const simulation of [
      { workload: { ...terminal, lines, requests: [1, 1], keys: [2, 3] }, faults },
      { workload: { ...many, retryMs: 1, patienceMs: 60_000 }, model: "counter" },
      {
        doc: "All.",
        workload: "a/own.js",
        model: "./m.ts",
        invariants: ["i.ts"],
        sometimes: ["x"],
      },
    ]
  ) assertEquals(words(simulation), [], JSON.stringify(simulation));
});

Deno.test("checkSimulation: tells all that is wrong with its form at once, and what was meant", () => {
  assertEquals(words(5), [" is 5, expected an object"]);
  assertEquals(words({}), []);
  assertEquals(
    words({
      workload: { type: "terminl" },
      invariant: ["x.ts"],
      model: "kvv",
      faults: { spares: ["los"], victim: [] },
      invariants: ["./x.json"],
    }),
    [
      '.workload.type is "terminl", expected one of terminal, mail, generated. Did you mean "terminal"?',
      ".invariant is not known to a simulation, expected one of doc, workload, scriptedClients, model, invariants, activities, date, livenessMs, network, faults, " +
      'sometimes. Did you mean "invariants"?',
      '.model is "kvv", expected kv or counter or the path of a .ts or .js file',
      '.faults.spares[0] is "los", expected one of loss, duplicate, reorder, delay, heavyTail, clog, ' +
      "partition, oneWay, pause, slow, slowDisk, kill, stop, powerCut, tornTail, ambush, " +
      "fullDisk, lostDisk, damagedStore, hungDisk, drift, jump, snapshot, churn " +
      `and ${faultNames.length - 24} others. Did you mean "loss" or "lostDisk"?`,
      ".faults.victim is not known to a simulation, expected one of spares, adds, survivesWrongClocks, victims, disks, quorum. " +
      'Did you mean "victims"?',
      '.invariants[0] is "./x.json", expected the path of a .ts or .js file',
    ],
  );
});

Deno.test("checkSimulation: looks into the form that was meant", () => {
  assertEquals(words({ workload: { ...terminal, line: [], requests: [5, 1], keys: [1] } }), [
    ".workload.line is not known to a simulation, expected one of type, agents, lines, requests, keys. " +
    'Did you mean "lines"?',
    ".workload.requests is an array, expected the least before the most",
    ".workload.keys is an array, expected two numbers, the least and the most",
  ]);
  assertEquals(
    words({ workload: { ...terminal, lines: [{ lin: "x" }, 5, ""] } }),
    [
      ".workload.lines[0].line is missing, expected a string",
      ".workload.lines[0].lin is not known to a simulation, expected one of line, operation, answers. " +
      'Did you mean "line"?',
      ".workload.lines[1] is 5, expected a string or an object",
      '.workload.lines[2] is "", expected string to have >=1 characters',
    ],
  );
  assertEquals(words({ workload: { ...mail, messages: [{ message: {}, answers: 5 }] } }), [
    ".workload.messages[0].message.type is missing, expected a string",
    ".workload.messages[0].answers is 5, expected an array or an object",
  ]);
});

Deno.test("checkSimulation: limits what a run may grow to", () => {
  const { clientsMax, requestsMax } = simulationLimits;
  assertEquals(words({ workload: { ...mail, clients: [1, clientsMax] } }), []);
  assertEquals(words({ workload: { ...mail, clients: [1, clientsMax + 1] } }).length, 1);
  assertEquals(words({ workload: { ...mail, requests: [1, requestsMax] } }), []);
  assertEquals(words({ workload: { ...mail, requests: [1, requestsMax + 1] } }).length, 1);
  assertEquals(words({ workload: { ...mail, requests: [0, 1] } }).length, 1);
});

Deno.test("checkSimulation: names agents that are not there, or cannot do what is asked", () => {
  assertEquals(words({ workload: { ...terminal, agents: ["kv", "usr", "lost"] } }), [
    '.workload.agents[0] is "kv", whose type store has no terminal, expected an agent with devices: ["terminal"]',
    '.workload.agents[1] is "usr", expected one of user, kv, kv2, lost. Did you mean "user"?',
  ]);
  const puts = [{ ...get, message: { type: "putt" } }];
  assertEquals(words({ workload: { ...mail, to: ["kvx", "kv"], messages: puts } }), [
    '.workload.to[0] is "kvx", expected one of user, kv, kv2, lost. Did you mean "kv"?',
    '.workload.messages[0].message.type is "putt", which store does not take, expected one of put, get. ' +
    'Did you mean "put"?',
  ]);
  const faults = {
    victims: ["absent"],
    disks: { agents: ["kv", "kv2"], max: 2 },
    quorum: { agents: ["kv", "usr"], size: 1 },
  };
  assertEquals(words({ workload: mail, faults }), [
    '.faults.victims[0] is "absent", expected one of user, kv, kv2, lost',
    ".faults.disks.max is 2, expected at most 1, the number of boxes that its agents live in",
    '.faults.quorum.agents[1] is "usr", expected one of user, kv, kv2, lost. Did you mean "user"?',
  ]);
});

Deno.test("checkSimulation: knows the holes of each place", () => {
  const lines = ["{kee}", { line: "{id}", answers: { "{reply.x}": "{textt} {reply.x}" } }];
  assertEquals(words({ workload: { ...terminal, lines } }), [
    '.workload.lines[0].line has {kee}, expected one of {key}, {otherKey}, {value}, {amount}. Did you mean "key"?',
    ".workload.lines[1].line has {id}, expected one of {key}, {otherKey}, {value}, {amount}",
    ".workload.lines[1].answers has {reply.x}, expected one of {key}, {otherKey}, {value}, {amount}, {text}, {number}",
    ".workload.lines[1].answers has {textt}, expected one of {key}, {otherKey}, {value}, {amount}, {text}, {number}. " +
    'Did you mean "text"?',
  ]);
  const messages = [{
    message: { type: "get", n: "{text}" },
    answers: { got: "{reply.x} {number}" },
  }];
  assertEquals(words({ workload: { ...mail, messages } }), [
    ".workload.messages[0].message has {text}, expected one of {key}, {otherKey}, {value}, {amount}, {id}",
    ".workload.messages[0].answers has {number}, expected one of {key}, {otherKey}, {value}, {amount}, {id}, {reply.FIELD}",
  ]);
});

Deno.test("checkSimulation: a built-in model needs operations and results that it knows", () => {
  const lines = ["get", { line: "put", operation: { kind: "put" }, answers: ["ok"] }, {
    line: "get",
    answers: { ok: null },
  }];
  const told = words({ workload: { ...terminal, lines }, model: "kv" });
  assertEquals(told.map((line) => line.split(",", 1)[0]), [
    '.workload.lines[0] has no "operation"',
    ".workload.lines[1] has no results for its answers",
    '.workload.lines[2] has no "operation"',
  ]);
  assertEquals(words({ workload: { ...terminal, lines }, model: "./own.ts" }), []);
});

Deno.test("checkSimulation: a request that the model does not know says so", () => {
  const told = (request: object) =>
    words({ workload: { ...mail, messages: [request] }, model: "kv" });
  assertEquals(told(get).map((line) => line.endsWith('add "judged": false')), [true]);
  assertEquals(told({ ...get, judged: false }), []);
  assertEquals(told({ ...get, judged: false, operation: 1 }), [
    '.workload.messages[0].judged is false. Remove "operation" and the results in "answers", which only a model reads',
  ]);
});

Deno.test("checkSimulation: answers and their fields are those of the messages that there are", () => {
  const protocol = {
    add: z.object({ amount: z.int() }),
    total: z.object({ value: z.int() }),
    moved: z.union([z.object({ to: z.string() }), z.object({ away: z.boolean() })]),
    free: z.looseObject({ value: z.int() }),
  };
  const counter: AgentShape = {
    ...{ type: "counter", doc: "Counts.", attrs: z.object({}), on: { add: 1 } },
    protocol,
  };
  const problemsOf = (answers: unknown, others: object = {}, fields: object = { amount: 1 }) => {
    const messages = [{ message: { type: "add", ...fields }, answers }];
    const agents = { c: { type: "counter", box: "127.0.0.1:5000" }, ...others };
    const workload = { type: "mail", to: "c", messages };
    const text = JSON.stringify({ agents, simulation: { workload } });
    const { draft, source } = parseGrid(text, "g.json");
    const known: LookUp = (type) => type === "counter" ? counter : shapes[type];
    return checkSimulation(draft, source, known).problems.map((problem) =>
      describeProblem(problem).replace(/^.*answers/, "")
    );
  };
  for (
    const right of [
      ["total", "moved"],
      { total: { n: "{reply.value}", as: "{reply.type}" }, moved: ["{reply.to}", "{reply.away}"] },
      { free: "{reply.anything}" },
    ]
  ) assertEquals(problemsOf(right), []);
  assertEquals(problemsOf(["totl"]), [
    '[0] is "totl", which no agent sends, expected one of add, total, moved, free. Did you mean "total"?',
  ]);
  assertEquals(problemsOf({ totl: 1 }).length, 1);
  assertEquals(problemsOf({ total: { deep: ["{reply.valu}"] } }), [
    '.total has {reply.valu}, and total has no valu, expected {reply.value}. Did you mean "value"?',
  ]);
  // Only whole fields can be named.
  for (const part of ["value.deep", "my-value", "$value"]) {
    assertEquals(problemsOf({ total: `{reply.${part}}` }).length, 1, part);
  }
  assertEquals(problemsOf({ moved: "{reply.value}" }).length, 1);
  assertEquals(problemsOf(["total", "free"], {}, { value: "{id}" }), []);
  assertEquals(problemsOf(["total"], {}, { amount: "{id}" }), [
    '[0] is "total", which has no amount, expected a message with the amount of its request, {id}',
  ]);
  // An agent whose messages are unknown may be the one that answers.
  assertEquals(problemsOf(["totl"], { s: { type: "store", box: "127.0.0.1:5000" } }), []);
});
