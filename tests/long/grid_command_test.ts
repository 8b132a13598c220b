// `ovid sim GRID.json` and `ovid new agent` as users run them, in a folder outside of the source tree.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { fromFileUrl, join } from "@std/path";
import { parseHistory } from "../../sim/checker/history.ts";
import { ovid, ovidCommand } from "../e2e/shared/support.ts";
import { searchSize } from "../rigs/search_size.ts";

const root = fromFileUrl(new URL("../..", import.meta.url));
const seeds = searchSize("20", "200");
/** Ends a batch at its first failure. Each further one would be confirmed by a process of its own. */
const firstFailure = ["--runs", "40", "--until-failure", "--jobs", "1"];

interface Run {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

async function deno(cwd: string, ...args: string[]): Promise<Run> {
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args,
    cwd,
    // `npx` sets INIT_CWD to the folder where the tests were started, and `deno task` does not replace it.
    env: { NO_COLOR: "1", INIT_CWD: cwd },
    stdin: "null",
  }).output();
  const decoder = new TextDecoder();
  return { code, out: decoder.decode(stdout), err: decoder.decode(stderr) };
}

/** A user's folder, somewhere else. */
class Folder implements Disposable {
  readonly path = Deno.makeTempDirSync();

  /** @param options With `sources`, commands do not run the bundled program. */
  constructor(readonly options: { sources?: boolean } = {}) {}

  async ovid(...args: string[]): Promise<Run> {
    const { code, stdout, stderr } = await ovid(args, { cwd: this.path, ...this.options });
    return { code, out: stdout, err: stderr };
  }

  async read(name: string): Promise<string> {
    return await Deno.readTextFile(join(this.path, name));
  }

  async write(name: string, content: unknown): Promise<void> {
    const text = typeof content === "string" ? content : JSON.stringify(content, undefined, 2);
    await Deno.writeTextFile(join(this.path, name), text);
  }

  /** Changes a file, which must contain `from`. */
  async edit(name: string, from: string, to: string): Promise<void> {
    const text = await this.read(name);
    assertStringIncludes(text, from);
    await this.write(name, text.replace(from, to));
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.path, { recursive: true });
  }
}

const flagsOf = (kind: string): string[] => kind === "text" ? ["--text"] : [];

for (const kind of ["typed", "text"]) {
  Deno.test(`ovid new agent, ${kind}: what it writes passes as it is written`, async () => {
    using folder = new Folder({ sources: true });
    const written = await folder.ovid("new", "agent", "mine", "--into=.", ...flagsOf(kind));
    assertEquals([written.code, written.err], [0, ""]);
    const files = [...Deno.readDirSync(folder.path)].map(({ name }) => name).sort();
    const sources = ["mine.json", "mine.ts", "mine_invariant.ts", "mine_test.ts"];
    assertEquals(files, [".vscode", "deno.json", "grid.schema.json", ...sources]);
    for (const name of [...files.slice(1), ".vscode/settings.json"]) {
      assertStringIncludes(written.out, `wrote ${name}\n`);
    }
    const box = `ovid box ./mine.json${kind === "text" ? " --attach ann" : ""}\n`;
    assertStringIncludes(written.out, box);
    // With the generated deno.json, as for a user in that folder.
    const checks = [
      await deno(folder.path, "fmt", "--check", ...files),
      await deno(folder.path, "lint"),
    ];
    for (const { code, out, err } of checks) assertEquals(code, 0, out + err);
    // There are two ways to run a test.
    const tests = kind === "text"
      ? await folder.ovid("test")
      : await deno(folder.path, "test", "-A", "--no-check");
    assertEquals(tests.code, 0, tests.out + tests.err);
    assertMatch(tests.out, /ok \| [45] passed/);
    const checked = await folder.ovid("check", "mine.json");
    assertEquals([checked.code, checked.err], [0, ""]);
    const described = await folder.ovid("agents", "mine", "--grid", "mine.json");
    assertMatch(described.out, /^\.\/mine\.ts, version 1, from .*mine\.ts\n/);
    const sim = await deno(
      folder.path,
      "task",
      "-q",
      "ovid",
      "sim",
      "./mine.json",
      "1",
      "--runs",
      seeds,
    );
    assertEquals(sim.code, 0, sim.out + sim.err);
    assertStringIncludes(sim.out, `fine ${seeds}, safety 0, liveness 0; hash `);
  });
}

// One check serves both kinds, since it spends nearly all of its time on Ovid's sources.
Deno.test("ovid new agent: the types of both kinds are right with the generated deno.json", async () => {
  using folder = new Folder({ sources: true });
  const kinds = ["typed", "text"];
  for (const kind of kinds) await folder.ovid("new", "agent", kind, "--into=.", ...flagsOf(kind));
  const files = kinds.flatMap((kind) => [`${kind}.ts`, `${kind}_invariant.ts`, `${kind}_test.ts`]);
  const { code, out, err } = await deno(folder.path, "check", ...files);
  assertEquals(code, 0, out + err);
});

Deno.test("ovid new agent: never overwrites, takes no wrong names, and writes where it is told to", async () => {
  using folder = new Folder({ sources: true });
  await folder.write("mine.ts", "// Mine.");
  await folder.write("mine_test.ts", "// Mine.");
  const refusals: [string[], string][] = [
    [
      ["new", "agent", "mine", "--into=."],
      "Cannot write agent mine: mine.ts, mine_test.ts is there already",
    ],
    [["new", "agent", "chat"], "there is a built-in type of this name"],
    [["new", "agent", "../x"], 'Cannot name an agent "../x", did you mean x --into ..?'],
    [["new", "agent", "x/"], 'Cannot name an agent "x/", expected a to z'],
    [["new", "agent", "x_test"], 'Cannot name an agent "x_test"'],
    [["new", "agnt", "x"], "Did you mean agent"],
    [["new", "agent", "x", "--text", "--agents"], "Leave out one of them"],
    [["new", "agent"], "expected service|agent|lab NAME"],
    [["new", "service", "My Shop"], 'Cannot name a service "My Shop", expected'],
    [["new", "service", "web"], "the project needs that name"],
    [["new", "service", "shop", "--text"], "Cannot use --text for a service"],
  ];
  const runs = await Promise.all(refusals.map(([args]) => folder.ovid(...args)));
  for (const [index, [args, words]] of refusals.entries()) {
    assertEquals(runs[index]?.code, 2, args.join(" "));
    assertStringIncludes(runs[index]?.err ?? "", words);
  }
  assertEquals([...Deno.readDirSync(folder.path)].length, 2);
  assertEquals(await folder.read("mine.ts"), "// Mine.");
  const own = await folder.ovid("new", "agent", "mine");
  assertMatch(own.out, /^wrote mine\/mine\.ts\n[^]*Next:\n {2}cd mine\n/);
  const names = [...Deno.readDirSync(folder.path)].map(({ name }) => name);
  assertEquals(names.sort(), ["mine", "mine.ts", "mine_test.ts"]);
  const into = await folder.ovid("new", "agent", "other", "--into", "a/b");
  assertEquals(into.code, 0, into.err);
  assertStringIncludes(into.out, "wrote a/b/other.ts");
  // Files get their places only when all of them are written.
  await Deno.mkdir(`${folder.path}/c`);
  await folder.write("c/.vscode", "not a folder");
  const half = await folder.ovid("new", "agent", "other", "--into", "c");
  assert(half.code !== 0, half.out);
  assertEquals([...Deno.readDirSync(`${folder.path}/c`)].map(({ name }) => name), [".vscode"]);
  // A second agent beside the first uses the existing deno.json, and does not change it.
  const second = await folder.ovid("new", "agent", "more", "--text", "--into", "a/b");
  assertEquals(second.code, 0, second.err);
  assertStringIncludes(second.out, `deno.json says where "ovid" is found`);
  assertEquals((await folder.ovid("sim", "a/b/more.json", "1")).code, 0);
});

Deno.test("ovid sim GRID: the model finds an agent that counts twice, and the command repeats it", async () => {
  using folder = new Folder();
  await folder.ovid("new", "agent", "mine", "--into=.");
  await folder.edit(
    "mine.ts",
    "ctx.append({ amount });",
    "ctx.append({ amount });\nctx.append({ amount });",
  );
  const batch = await folder.ovid("sim", "./mine.json", "1", ...firstFailure);
  assertEquals(batch.code, 10, batch.out + batch.err);
  assertStringIncludes(batch.out, "The history is not linearizable");
  const [, seed = ""] = /Again with:\n {2}ovid sim \.\/mine\.json (\d+)\n/.exec(batch.out) ?? [];
  const [trace, history] = [join(folder.path, "trace"), join(folder.path, "history")];
  const svg = join(folder.path, "run.svg");
  const flags = ["--shrink", "--trace", trace, "--history", history, "--diagram", svg, "--json"];
  const { code, out } = await folder.ovid("sim", "./mine.json", seed, ...flags);
  assertEquals(code, 10, out);
  assertEquals(JSON.parse(out.split("\n", 1)[0] ?? "").verdict, "safety");
  assertMatch(out, /Shrunk in \d+ runs to \d+ events/);
  assertStringIncludes(await Deno.readTextFile(trace), "append");
  assert(parseHistory(await Deno.readTextFile(history), "history").length > 0);
  const short = out.trim().split("\n").filter((line) => line.includes("ovid sim")).at(-1) ?? "";
  // The picture is of the shortest run, which may have another seed.
  const [, shortSeed] = /mine\.json (\d+)/.exec(short) ?? [];
  assertStringIncludes(await Deno.readTextFile(svg), `<title>mine ${shortSeed}</title>`);
  assertEquals((await folder.ovid(...short.trim().split(" ").slice(1))).code, 10, short);
});

Deno.test("the example of Raft is right, and would not be if servers forgot their votes", async () => {
  using folder = new Folder();
  for (const name of ["raft.ts", "raft.json", "one_leader.ts"]) {
    await folder.write(name, await Deno.readTextFile(join(root, "examples/own_agent", name)));
  }
  const search = ["sim", "raft.json", "1", "--until-failure", "--jobs", "1", "--runs"];
  const right = await folder.ovid(...search, seeds);
  assertEquals(right.code, 0, right.out + right.err);
  await folder.edit("raft.ts", "durable.votedFor = record.votedFor;", "");
  const wrong = await folder.ovid(...search, "100");
  assertEquals(wrong.code, 10, wrong.out + wrong.err);
  assertMatch(wrong.out, /one_leader\.ts is broken: n\d and n\d lead in term/);
});

Deno.test("ovid sim GRID --runs: Ctrl-C ends the batch, and its summary is printed", async () => {
  using folder = new Folder();
  await folder.ovid("new", "agent", "mine", "--into=.");
  await folder.edit("mine.ts", "export default", 'console.error("loaded");\n\nexport default');
  const sim = ["sim", "mine.json", "1", "--runs", "1000000", "--jobs", "2"];
  const { command, args } = ovidCommand(sim);
  const child = new Deno.Command(command, {
    args,
    cwd: folder.path,
    env: { NO_COLOR: "1" },
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const printed = new Response(child.stdout).text();
  let log = "";
  let sent = false;
  for await (const text of child.stderr.pipeThrough(new TextDecoderStream())) {
    log += text;
    // First it loads the agent itself, then it starts the processes that run the seeds.
    if (sent || log.split("loaded").length < 3) continue;
    child.kill("SIGINT");
    sent = true;
  }
  assertEquals([(await child.status).code, log.replaceAll("loaded\n", "")], [130, ""]);
  assertMatch(
    await printed,
    /^seed 1 and up\n\d+ seeds? in .*\n {2}fine \d+, safety 0, liveness 0/,
  );
});

Deno.test("ovid sim GRID: the invariant finds letters that come twice, and those that never come", async () => {
  using folder = new Folder();
  await folder.ovid("new", "agent", "mine", "--text", "--into=.");
  const own = await folder.read("mine.ts");
  await folder.edit("mine.ts", "if (Number(number) === state.durable.arrived + 1)", "if (line)");
  const twice = await folder.ovid("sim", "mine.json", "1", ...firstFailure);
  assertEquals(twice.code, 10, twice.out + twice.err);
  assertMatch(
    twice.out,
    /Invariant \.\/mine_invariant\.ts is broken: (ann|bob) got letter \d+, expected letter/,
  );
  const [, seed = ""] = /Again with:\n {2}ovid sim mine\.json (\d+)\n/.exec(twice.out) ?? [];
  assertEquals((await folder.ovid("sim", "mine.json", seed)).code, 10);
  await folder.write("mine.ts", own);
  await folder.edit("mine.ts", 'ctx.setTimer("again", [100, 200]);', "");
  const never = await folder.ovid("sim", "mine.json", "1", ...firstFailure);
  assertEquals(never.code, 11, never.out + never.err);
  assertStringIncludes(
    never.out,
    "./mine_invariant.ts stays false with all work done: Every letter arrives, once and in order.",
  );
  // Only faults that struck may have hindered it.
  const [, late = "", faults = ""] =
    /^seed +(\d+), [^]*\n {2}It had these faults: (.*)\. To leave out one: /m.exec(never.out) ?? [];
  const { counters } = JSON.parse((await folder.ovid("sim", "mine.json", late, "--json")).out);
  assertEquals(
    faults.split(", ").filter((kind) => kind !== "loss" && !counters[`fault.${kind}`]),
    [],
    never.out,
  );
});

Deno.test("ovid sim GRID: an agent that draws its own chance is exit 12, with its line and what to use", async () => {
  using folder = new Folder();
  await folder.ovid("new", "agent", "mine", "--into=.");
  const flags = ["sim", "mine.json", "1", "--runs", "5", "--check-determinism"];
  const innocent = await folder.ovid(...flags);
  assertEquals(innocent.code, 0, innocent.out + innocent.err);
  await folder.edit("mine.ts", "ctx.append(", 'ctx.note("chance", Math.random()), ctx.append(');
  const line = (await folder.read("mine.ts")).split("Math.random")[0]?.split("\n").length;
  const guilty = await folder.ovid("sim", "mine.json", "1");
  assertEquals(guilty.code, 12, guilty.out + guilty.err);
  assertStringIncludes(guilty.out, "use ctx.random() instead of Math.random() at ");
  assertStringIncludes(guilty.out, `/mine.ts:${line}:`);
});

// Each variable leaks from one run into the next: the first makes every run differ from the one before, the second
// makes all runs but the first fail in the same way.
for (
  const [left, change] of [
    ["counts", "if (++left % 50 === 0) throw new Error('left over');"],
    ["remembers", "if (left++ > 60) throw new Error('left over');"],
  ] as const
) {
  Deno.test(`ovid sim GRID --runs: a variable that ${left} for all runs is named as the cause`, async () => {
    using folder = new Folder();
    await folder.ovid("new", "agent", "mine", "--into=.");
    await folder.edit("mine.ts", "export default", "let left = 0;\n\nexport default");
    await folder.edit("mine.ts", "ctx.append(", `${change}\n      ctx.append(`);
    const { code, out, err } = await folder.ovid(
      "sim",
      "mine.json",
      "1",
      "--runs",
      "9",
      "--jobs",
      "1",
    );
    assertEquals(code, 12, out + err);
    assertStringIncludes(out, "depends on something outside its state, such as a variable");
    assertStringIncludes(out, "The failure that did not repeat: ");
    assertStringIncludes(out, "left over");
  });
}

const agent = { type: "./mine.ts", box: "127.0.0.1:5000" };
const messages = [{ message: { type: "add", amount: 1 }, answers: ["total"] }];
const workload = { type: "mail", to: "a", messages };

Deno.test("ovid sim GRID: all that is wrong is told with its place, and is exit 3, as ovid check says", async () => {
  using folder = new Folder();
  await folder.ovid("new", "agent", "mine", "--into=.");
  await folder.write("nothing.ts", "export const x = 1;\n");
  await folder.write("wrong.ts", "export default { doc: 'x' };\n");
  await folder.write("broken.ts", "export default {\n");
  await folder.write("throws.ts", "throw new Error('not today');\n");
  const modules = ["missing.ts", "nothing.ts", "wrong.ts", "broken.ts", "throws.ts", "../out.ts"];
  await folder.write("modules.json", {
    agents: { a: agent },
    simulation: { workload: "./wrong.ts", model: "./nothing.ts", invariants: modules },
  });
  await folder.write("keys.json", {
    agents: { a: { ...agent, attr: {} } },
    simulation: { workload: { ...workload, type: "post", tries: 1 }, invariant: [] },
  });
  const unknown = [{
    ...messages[0],
    operation: { kind: "ad", amount: "{amount}" },
    answers: { x: 1 },
  }];
  await folder.write("model.json", {
    agents: { a: agent },
    simulation: { workload: { ...workload, messages: unknown }, model: "counter" },
  });
  await folder.write("bare.json", { agents: { a: agent } });
  const [told, keys, bare, check, box, model] = await Promise.all([
    folder.ovid("sim", "modules.json", "1"),
    folder.ovid("sim", "keys.json", "1"),
    folder.ovid("sim", "bare.json", "1"),
    folder.ovid("check", "modules.json", "--run-plugins"),
    folder.ovid("check", "bare.json"),
    folder.ovid("check", "model.json"),
  ]);
  assertEquals([told.code, keys.code, bare.code, check.code, box.code], [3, 3, 0, 3, 0]);
  for (
    const words of [
      'modules.json:9:17: simulation.workload is "./wrong.ts", expected a module with ' +
      '`export default defineWorkload({ ... })`: unknown option "doc"',
      'simulation.model is "./nothing.ts", expected a module with `export default { initial, apply, encode }`: ' +
      "it has no default export",
      'simulation.invariants[0] is "missing.ts", expected a module with `export default defineInvariant({ ... })`. ' +
      "Cannot load invariant",
      "simulation.invariants[1]",
      "it looks at nothing, expected always, eventually, atEnd, onRequest or onChange",
      "simulation.invariants[3]",
      "not today",
      'simulation.invariants[5] is "../out.ts"',
      "is outside the grid's folder",
    ]
  ) {
    assertStringIncludes(told.err, words);
    assertStringIncludes(check.err, words);
  }
  assertStringIncludes(
    keys.err,
    'agents.a.attr is not a known key, expected one of type, box, count, boxes, founders, consensus, shard, electionTimeoutMs, leaseMs, attrs, routes, activities, activitiesInBox, sandbox, cacheMb, handlerMs. Did you mean "attrs"?',
  );
  assertStringIncludes(
    keys.err,
    'simulation.workload.type is "post", expected one of terminal, mail',
  );
  assertStringIncludes(keys.err, "simulation.invariant is not known to a simulation");
  assertEquals(model.code, 3);
  assertStringIncludes(
    model.err,
    "simulation.workload.messages[0].operation is an object, expected an operation of the model counter: kind: ",
  );
  assertEquals(bare.code, 0, bare.err);
  assertStringIncludes(bare.out, "Next");
});

Deno.test("ovid sim GRID: an invariant that throws is a failure with its words, and modules may be one's own", async () => {
  using folder = new Folder();
  await folder.ovid("new", "agent", "mine", "--into=.");
  await folder.write(
    "broken.ts",
    `import { defineInvariant, type View } from "ovid/sim";
export default defineInvariant({ doc: "Breaks.", always: (view: View) => void Object(view.agents[99]).state.x });
`,
  );
  await folder.write(
    "model.ts",
    `import type { Json } from "ovid";
import type { Model } from "ovid/sim";
const model: Model<number> = {
  initial: () => 0,
  apply: (total: number, operation: Json) => {
    const state = total + Number(Reflect.get(Object(operation), "amount"));
    return { state, result: { type: "total", total: state } };
  },
  encode: String,
};
export default model;
`,
  );
  await folder.write("broken.json", {
    agents: { a: agent },
    simulation: { workload, invariants: ["broken.ts"] },
  });
  await folder.write("own.json", {
    agents: { a: agent },
    simulation: { workload, model: "model.ts" },
  });
  const [broken, own] = await Promise.all([
    folder.ovid("sim", "broken.json", "1"),
    folder.ovid("sim", "own.json", "1", "--runs", "20"),
  ]);
  assertEquals(broken.code, 10, broken.out + broken.err);
  assertStringIncludes(broken.out, "Invariant broken.ts has an error in its own code: TypeError: ");
  assertEquals(own.code, 0, own.out + own.err);
});

Deno.test("ovid sim: the example with an agent of one's own passes, as its README says", async () => {
  const grid = "examples/own_agent/grid.json";
  const { code, stdout: out, stderr: err } = await ovid(["sim", grid, "1", "--runs", "200"]);
  // A batch of a hundred runs or more must also have reached the marks of its "sometimes".
  assertEquals(code, 0, out + err);
  assertStringIncludes(out, "fine 200");
});
