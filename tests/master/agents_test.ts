// `ovid grade --agents`: simulations judge what a student has written.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { join, toFileUrl } from "@std/path";
import { gradeAgents } from "../../cli/grade/agents.ts";
import { ovid, projectPath, Workspace } from "../e2e/shared/support.ts";

const tests = projectPath("examples/agent_lab/tests");
const solution = Deno.readTextFileSync(projectPath("examples/agent_lab/solution/member.ts"));

/** The result of the only test of a lab. */
async function grade(lab: string, files: Readonly<Record<string, string>>) {
  using submission = new Workspace();
  for (const [name, text] of Object.entries(files)) {
    await Deno.writeTextFile(submission.file(name), text);
  }
  // Neither may end the grader.
  await Deno.symlink(submission.path, submission.file("circle"));
  await Deno.symlink("nowhere", submission.file("gone"));
  const { tests: [result] } = await gradeAgents(lab, { submission: submission.path });
  return {
    verdict: result?.verdict,
    points: result?.points,
    text: result?.faults.join("\n") ?? "",
  };
}

Deno.test("ovid new lab --agents: its solution passes, and its skeleton breaks the causal order", async () => {
  using workspace = new Workspace();
  const cwd = workspace.path;
  assertEquals((await ovid(["new", "lab", "causal", "--agents"], { cwd })).code, 0);
  const gradeIt = (folder: string) =>
    ovid(["grade", "causal/tests", "--agents", `causal/${folder}`, "--report", "csv=grades.csv"], {
      cwd,
    });
  const right = await gradeIt("solution");
  assertMatch(right.stdout, /^causal correct .*\n1 of 1 correct, 10 of 10 points/, right.stderr);
  const wrong = await gradeIt("skeleton");
  assertEquals(wrong.code, 1, wrong.stderr);
  assertMatch(
    wrong.stdout,
    /^causal wrong .*\n {2}SAFETY: .*\n.* before value\d+, which its author had/,
  );
  assertMatch(wrong.stdout, /Again with:\n {4}ovid sim causal\.json \d+ \S+.*\n0 of 1 correct/);
  assertEquals(
    await Deno.readTextFile(join(cwd, "grades.csv")),
    "submission,points,max,causal\ncausal/solution,10,10,10\ncausal/skeleton,0,10,0\n",
  );
});

Deno.test("gradeAgents() says what is wrong with an agent that does not load, or not return", async () => {
  const other = await grade(tests, { "member.js": solution });
  assertEquals([other.verdict, other.points], ["error", 0]);
  assertStringIncludes(
    other.text,
    "Cannot load plugin member.ts: there is no such file, but member.js",
  );
  const early = await grade(tests, { "member.ts": "Deno.exit(0);" });
  assertEquals([early.verdict, early.points], ["error", 0], early.text);
  const long = await grade(tests, { "member.ts": 'console.log("x".repeat(2 ** 21)); for (;;);' });
  assertEquals([long.verdict, long.points], ["error", 0], long.text);
  using lab = new Workspace().copyAsIs("examples/agent_lab", "tests");
  await Deno.writeTextFile(lab.file("points.json"), '{ "causal": { "seconds": 1 } }');
  const endless = await grade(lab.path, { "member.ts": "for (;;);" });
  assertEquals([endless.verdict, endless.text], [
    "timeout",
    "It took longer than 1 s; 0 of 100 runs were fine",
  ]);
});

Deno.test("ovid sim: what an agent prints by console.log does not disturb a batch", async () => {
  using workspace = new Workspace().copyAsIs("examples/agent_lab", "tests");
  const cwd = workspace.path;
  const talking = solution.replace("state.waiting.push(", 'console.log("got", text);\n$&');
  await Deno.writeTextFile(workspace.file("member.ts"), `console.log("loaded");\n${talking}`);
  const single = await ovid(["sim", "causal.json", "1"], { cwd });
  assertMatch(single.stdout, /^loaded\n(got value\d+\n)+fine: /, single.stderr);
  const batch = await ovid(["sim", "causal.json", "1", "--runs", "6", "--jobs", "2"], { cwd });
  assertMatch(batch.stdout, /^loaded\nseed 1 and up\n6 seeds in /, batch.stderr);
  assertEquals(batch.code, 0);
  const all = await ovid(["explore", "causal.json", "--requests", "1", "--depth", "5"], { cwd });
  assertMatch(all.stdout, /^loaded\n(?!got)/, all.stderr);
});

Deno.test("gradeAgents() fails agents that never do what the lab asks for", async () => {
  using lab = new Workspace().copyAsIs("examples/agent_lab", "tests");
  const grid = JSON.parse(await Deno.readTextFile(lab.file("causal.json")));
  grid.simulation.sometimes = ["note.waited"];
  await Deno.writeTextFile(lab.file("causal.json"), JSON.stringify(grid));
  await Deno.remove(lab.file("points.json"));
  const { verdict, text } = await grade(lab.path, { "member.ts": solution });
  assertEquals([verdict, text], ["wrong", "ovid: never reached: note.waited"]);
});

Deno.test("gradeAgents() explains a mistake that it finds beside other tests, and does not repeat them", async () => {
  using lab = new Workspace().copyAsIs("examples/agent_lab", "tests");
  await Deno.copyFile(lab.file("causal.json"), lab.file("twin.json"));
  const steps: string[] = [];
  const { tests: results } = await gradeAgents(lab.path, {
    submission: projectPath("examples/agent_lab/skeleton"),
    jobs: 2,
    onProgress: ({ kind }) => void steps.push(kind),
  });
  assertEquals(steps.filter((kind) => kind === "begun" || kind === "postponed"), [
    "begun",
    "begun",
  ]);
  assertEquals(results.map(({ verdict }) => verdict), ["wrong", "wrong"]);
  for (const { faults } of results) assertMatch(faults.join("\n"), /^SAFETY: .*Again with:/s);
});

Deno.test("gradeAgents() uses the lab's own files instead of a submission's", async () => {
  const invariant =
    'import { defineInvariant } from "ovid/sim"; export default defineInvariant({ doc: "None." });';
  const silent = solution.replaceAll("text: post.text", 'text: "hello"');
  const { verdict, text } = await grade(tests, {
    "member.ts": silent,
    "causal_order.ts": invariant,
  });
  assertEquals(verdict, "wrong");
  assertStringIncludes(text, "Invariant ./causal_order.ts is broken: ");
});

Deno.test("gradeAgents() gives a submission nothing outside its folder", async () => {
  using teacher = new Workspace();
  const grades = teacher.file("grades.json");
  await Deno.writeTextFile(grades, "{}");
  using submission = new Workspace();
  await Deno.symlink(grades, submission.file("link.json"));
  const attempts = [
    `Deno.readTextFile(${JSON.stringify(grades)})`,
    `import(${JSON.stringify(toFileUrl(grades).href)}, { with: { type: "json" } })`,
    'Deno.readTextFile("link.json")',
    'Deno.writeTextFile("causal_order.ts", "")',
    "new Deno.Command(Deno.execPath(), { args: ['-V'] }).output()",
    'Deno.env.get("TEACHER_TOKEN").length',
  ];
  const lines = attempts.map((attempt, index) =>
    `if (await (async () => ${attempt})().then(() => true, () => false)) throw new Error("${index}");`
  );
  // An import without its extension makes the loader look for a project above the folder.
  await Deno.writeTextFile(submission.file("attempts.ts"), lines.join("\n"));
  await Deno.writeTextFile(submission.file("member.ts"), `import "./attempts";\n${solution}`);
  using lab = new Workspace().copyAsIs("examples/agent_lab", "tests");
  await Deno.writeTextFile(lab.file("points.json"), '{ "causal": { "runs": 3 } }');
  Deno.env.set("TEACHER_TOKEN", "secret");
  const { tests: [result] } = await gradeAgents(lab.path, { submission: submission.path })
    .finally(() => Deno.env.delete("TEACHER_TOKEN"));
  assertEquals([result?.verdict, result?.faults], ["correct", []]);
});

Deno.test("ovid grade --agents runs all files that ovid sim runs", async () => {
  using lab = new Workspace().copyAsIs("examples/agent_lab", "tests");
  await Deno.writeTextFile(lab.file("points.json"), '{ "causal": { "runs": 3 } }');
  using submission = new Workspace();
  await Deno.mkdir(submission.file("lib"));
  const files = {
    "tsconfig.json": '{ "compilerOptions": { "paths": { "@lib/*": ["./lib/*"] } } }',
    "lib/index.ts": "class One { value = 1 }\ninterface Two {}\nexport { One, Two };",
    "lib/decorated.ts": "const same = (value: unknown) => value;\nexport default @same class {}",
    "lib/computed.ts": "export default 3 as number;",
    "lib/old.cjs": "exports.four = 4;",
    "lib/data.json": "5",
    "notes.ts": "This draft is never imported, and does not compile.",
    "member.ts": `import { One } from "./lib";
      import "@lib/decorated";
      import { four } from "./lib/old.cjs";
      import five from "./lib/data.json";
      const name = "./lib/computed.ts";
      const sum = new One().value + (await import(name)).default + four + five;
      if (sum !== 13) throw new Error(\`The sum is \${sum}\`);
      ${solution}`,
  };
  for (const [name, text] of Object.entries(files)) {
    await Deno.writeTextFile(submission.file(name), text);
  }
  const gradeIt = () => ovid(["grade", lab.path, "--agents", submission.path]);
  assertMatch((await gradeIt()).stdout, /^causal correct /);
  await Deno.writeTextFile(submission.file("lib/index.ts"), "\nexport class One {");
  assertMatch((await gradeIt()).stdout, /^causal error .*lib\/index\.ts:\d+:\d+/s);
});

Deno.test("gradeAgents() does not believe results that a submission prints", async () => {
  const line = JSON.stringify({ scenario: "causal", verdict: "fine" });
  const forger = `for (let run = 0; run < 1000; run++) console.log('${line}'); Deno.exit(0);`;
  const { verdict, points } = await grade(tests, { "member.ts": forger });
  assertEquals([verdict, points], ["error", 0]);
});
