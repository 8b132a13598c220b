// What `ovid sim` prints of agents with `boxes`: summaries that fit on a screen, and failures in their user's terms.

import { assert, assertEquals, assertMatch, assertNotMatch } from "@std/assert";
import { ovid, projectPath, Workspace } from "../shared/support.ts";

const ofParts = /ovid\.[a-z]|\/at\/|\/r\dof\d|\/c\d|vr\./;

/** Runs `ovid sim` on an example, with one piece of text of one file replaced. */
function broken(
  example: string,
  file: string,
  right: string,
  wrong: string,
  { strict = true } = {},
) {
  const workspace = new Workspace().copyAsIs("examples", example);
  const text = Deno.readTextFileSync(workspace.file(file));
  assert(text.includes(right));
  const edited = text.replace(right, wrong).replace("requests:", `strict: ${strict}, $&`);
  Deno.writeTextFileSync(workspace.file(file), edited);
  return {
    sim: (...args: string[]) => ovid(["sim", "grid.json", "1", ...args], { cwd: workspace.path }),
    [Symbol.dispose]: () => workspace[Symbol.dispose](),
  };
}

const storyIn = (stdout: string) => /^What happened.*:\n([^]*?)\n\n/m.exec(stdout)?.[1] ?? "";
const withoutTimes = (story: string) => story.replaceAll(/^ *[\d.]+ +| \(sent .*\)$/gm, "");

Deno.test("ovid sim: a summary fits on a screen, and only --counts has counters", async () => {
  const batch = ["1", "--runs", "4", "--jobs", "1"];
  const shop = projectPath("examples", "shop", "grid.json");
  for (const args of [[shop, ...batch], ["vr", ...batch]]) {
    const { stdout } = await ovid(["sim", ...args]);
    const lines = stdout.trimEnd().split("\n");
    assert(lines.length <= 24 && lines.every(({ length }) => length <= 100), stdout);
    assertMatch(stdout, /to see what the runs reached, add --counts\n/);
    assertNotMatch(stdout, /^ +[\w.]+ +\d+ +\d+/m);
    assertMatch((await ovid(["sim", ...args, "--counts"])).stdout, /^ +fault\.\w+ +\d+ +\d+$/m);
  }
  const { stdout } = await ovid(["sim", "vr", "1", "--counts"]);
  const { counters } = JSON.parse((await ovid(["sim", "vr", "1", "--json"])).stdout);
  assertEquals(stdout.trimEnd().split("\n").length - 1, Object.keys(counters).length);
});

Deno.test("ovid sim: one seed says what ran and what was checked, and no counter", async () => {
  const shop = projectPath("examples", "shop", "grid.json");
  const checks = [
    ["vr", /- The history of \d+ calls is linearizable\.\n.*- No committed operation was lost/],
    ["gobby", /- The scenario's own checks held\./],
    [shop, /- The invariant \S+ held: No order is charged twice/],
  ] as const;
  for (const [name, check] of checks) {
    const { stdout } = await ovid(["sim", name, "1"]);
    const { hash } = JSON.parse((await ovid(["sim", name, "1", "--json"])).stdout);
    const lines = stdout.trimEnd().split("\n");
    assertMatch(lines[0], new RegExp(`^fine: \\d+ events in [\\d.]+ virtual ms, hash ${hash}`));
    assert(lines.length <= 24 && lines.slice(1).every(({ length }) => length <= 100), stdout);
    assertMatch(stdout, /This run had \d+ boxes/);
    assertMatch(stdout, check);
    assertMatch(stdout, /To see the run's \d+ counters, add --counts\./);
    assertNotMatch(stdout, /\b(note|fault|mail)\.\w/);
  }
});

Deno.test("ovid sim: one seed counts exactly the answers that its clients got", async () => {
  using workspace = new Workspace();
  const sim = async (...args: string[]) =>
    (await ovid(["sim", ...args], { cwd: workspace.path })).stdout;
  Deno.writeTextFileSync(
    workspace.file("quiet.ts"),
    'import { defineAgent } from "ovid";\nexport default defineAgent({ type: "quiet", protocol: {}, on: {} });',
  );
  const agents = { quiet: { type: "./quiet.ts", box: "127.0.0.1:5100" } };
  Deno.writeTextFileSync(workspace.file("grid.json"), JSON.stringify({ agents }));
  const quiet = await sim("grid.json", "1");
  assertMatch(quiet, /^fine: [^]*No client got an answer in this run\./);
  assertNotMatch(quiet, /answered/);
  const grid = projectPath("examples", "service", "grid.json");
  const service = await sim(
    grid,
    "1",
    "--without=all",
    "--set=clients=1,requests=3",
    "--history=h",
  );
  const count = Deno.readTextFileSync(workspace.file("h")).match(/"returnUs"/g).length;
  assertMatch(service, new RegExp(`with ${count} operations answered`));
});

Deno.test("ovid sim: a wrong answer of an agent with boxes is told with its own messages", async () => {
  using counter = broken("survivor", "counter.ts", "durable.value + amount", "amount");
  const small = ["--set=clients=1,requests=2", "--without=all"];
  const { code, stdout } = await counter.sim(...small);
  assertEquals(code, 10);
  const [a, b] = Array.from(storyIn(stdout).matchAll(/add \{"amount":(\d)/g), ([, n]) => Number(n));
  assertMatch(stdout, new RegExp(`expected total to be ${a + b}, got ${b}\n`));
  const call = (amount: number) =>
    `counter  client1: add {"amount":${amount}} => update {"value":${amount}}; answer add.done {"value":${amount}}`;
  assertEquals(withoutTimes(storyIn(stdout)).split("\n"), [call(a), call(b)]);
  assertMatch((await counter.sim(...small, "--parts")).stdout, /counter\/r\dof3/);
  const { expected, seen, story } = JSON.parse((await counter.sim(...small, "--json")).stdout);
  assertEquals([expected, seen], [`total to be ${a + b}`, `${b}`]);
  assertMatch(story.join("\n"), ofParts);
});

Deno.test("ovid sim: a call without an answer is named, with what its agent did last", async () => {
  // In a strict agent, the step itself would fail.
  using counter = broken("survivor", "counter.ts", "return {", "void {", { strict: false });
  const { code, stdout } = await counter.sim("--set=clients=1", "--without=all");
  assertEquals(code, 11);
  assertMatch(stdout, /expected: an answer to each call within 60 s of the last fault\n/);
  assertMatch(stdout, /seen: +client1 has had none since it asked \{.*\} at [\d.]+ ms/);
  assertMatch(stdout, /in this state:\n +counter +\{"value":\d+\}\n/);
  assertMatch(storyIn(stdout), /=> update \{"value":\d+\}; \(add of client1 is never answered\)/);
  assert(storyIn(stdout).split("\n").length <= 18, stdout);
  assertNotMatch(stdout, ofParts);
  assertNotMatch(stdout, /stands by/);
});

Deno.test("ovid sim: a broken invariant shows the entity that it names, and its story", async () => {
  using shop = broken(
    "shop",
    "stand_in.ts",
    "(charges, idempotencyKey,",
    "(charges, `${charges.size}`,",
  );
  const { code, stdout } = await shop.sim("--runs=100", "--until-failure", "--jobs=1");
  assertEquals(code, 10);
  const [, key] = /seen: +(\w+) was charged twice/.exec(stdout) ?? [];
  assertMatch(stdout, /expected: No order is charged twice/);
  assertMatch(stdout, new RegExp(`\n +orders ${key} +\\{"status":"paying"`));
  assertEquals(new Set(storyIn(stdout).match(/(?<=orders )key\d+/g)), new Set([key]));
  assertEquals(storyIn(stdout).match(/bank now has/g)?.length, 2);
  assertNotMatch(stdout, ofParts);
});

Deno.test("ovid sim: no table of counts pushes a batch's failure off the screen", async () => {
  using counter = broken("survivor", "counter.ts", "durable.value + amount", "amount");
  const batch = ["--runs=2", "--jobs=1", "--set=clients=1,requests=2", "--without=all"];
  assertMatch((await counter.sim(...batch)).stdout, /--shrink\n\n2 seeds in .*\n.*\n.*--counts\n$/);
  assertMatch((await counter.sim(...batch, "--counts")).stdout, /reached +times +in runs/);
});
