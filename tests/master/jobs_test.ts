// `ovid grade --jobs`: scripts that name the same ports run side by side, and get the verdicts that they get alone.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { ovid, projectPath, Running } from "../e2e/shared/support.ts";
import { eventually } from "../eventually.ts";
import { pluginText } from "../rigs/boxes.ts";
import { Folder, freePorts, withoutLoadNotices } from "./support.ts";

const dummies = (...ports) =>
  JSON.stringify(Object.fromEntries(
    ports.map((port, id) => [id, { type: "dummy", box: `127.0.0.1:${port}` }]),
  ));

const withoutTimes = (text) => text.replaceAll(/ \([\d.]+ s\)/g, "");

Deno.test("ovid grade --jobs: prints and reports what --jobs 1 does, in the same order", async () => {
  using folder = new Folder();
  const port = freePorts(4);
  const [one, two] = [`127.0.0.1:${port + 2}`, `127.0.0.1:${port + 3}`];
  // Scripts that shared a server would see each other's messages.
  const chat = (text, ms) =>
    `${one} start ${port}\n${two} start ${
      port + 1
    }\n${one} broadcast ${text}\nsleep ${ms}\n${one} get`;
  folder.write({
    "grid.json": dummies(port + 2, port + 3),
    ...{ "a.input": chat("slow", 1500), "a.output": "messages slow" },
    ...{ "b.input": chat("quick", 0), "b.output": "messages quick" },
    ...{ "c.input": chat("wrong", 0), "c.output": "messages right" },
    "d.input": "exit",
    ...{ "e.input": `${one} start\n${one} alive`, "e.output": `alive ${one}` },
    "points.json": '{ "a": 3 }',
  });
  const grade = async (jobs) => {
    const csv = folder.file(`${jobs}.csv`);
    const ran = await ovid(["grade", folder.path, `--jobs=${jobs}`, `--report=csv=${csv}`]);
    const lines = withoutTimes(ran.stdout).split("\n").filter((line) => /^\S|^ {2}[-+]/.test(line));
    return { ...ran, same: [ran.code, lines, Deno.readTextFileSync(csv)] };
  };
  const [alone, beside] = [await grade(1), await grade(8)];
  assertEquals(beside.same, alone.same);
  assertMatch(beside.stdout, /^a correct .*\nb correct .*\nc wrong /);
  assertStringIncludes(beside.stdout, "3 of 5 correct, 5 of 7 points, 1 not graded");
  assertEquals(withoutLoadNotices(alone.stderr), "");
  assertStringIncludes(beside.stderr, "ovid: c did not pass, and will run again alone\n");
});

Deno.test("ovid grade --jobs: a grid whose agents may have ports or files of their own runs alone", async () => {
  using folder = new Folder();
  const port = freePorts(2);
  const box = `127.0.0.1:${port + 1}`;
  const script = `${box} start ${port}\n${box} alive`;
  folder.write({
    "grid.json": JSON.stringify({
      store: { type: "kvs_replica", attrs: { log: "store.log" }, box },
    }),
    ...{ "a.input": script, "a.output": `alive ${box}` },
    ...{ "b.input": script, "b.output": `alive ${box}` },
  });
  const { code, stdout, stderr } = await ovid(["grade", folder.path, "--jobs=2"]);
  assertEquals(code, 0, stdout + stderr);
  assertEquals(stderr.match(/cannot run beside other tests/g)?.length, 2, stderr);
  assertMatch(stdout, /^a correct .*^b correct .*2 of 2 correct/ms);
});

Deno.test("ovid grade --jobs: scripts that run alone never compete for an agent's own port", async () => {
  using folder = new Folder();
  const port = freePorts(3);
  const box = `127.0.0.1:${port + 1}`;
  // The sleep would make two scripts overlap, if they ran side by side.
  const script = `${box} start ${port}\nsleep 1000\n${box} alive`;
  folder.write({
    "grid.json": JSON.stringify({ own: { type: "./own.ts", box } }),
    "own.ts": `${pluginText("own")}
      if (Deno.args[0] === "box") {
        const log = ${JSON.stringify(folder.file("log"))};
        Deno.writeTextFileSync(log, "starts\\n", { append: true });
        Deno.listen({ hostname: "127.0.0.1", port: ${port + 2} });
        Deno.writeTextFileSync(log, "listens\\n", { append: true });
      }`,
    ...{ "a.input": script, "a.output": `alive ${box}` },
    ...{ "b.input": script, "b.output": `alive ${box}` },
  });
  const { code, stdout, stderr } = await ovid(["grade", folder.path, "--jobs=2"]);
  assertEquals(code, 0, stdout + stderr);
  // On a busy machine a script may need its second run.
  assertMatch(Deno.readTextFileSync(folder.file("log")), /^(starts\nlistens\n){2,4}$/);
});

Deno.test("ovid grade --jobs: with --process, a script begins after the ./stopall of the last one", async () => {
  using folder = new Folder();
  const script = `0 start 1 ${freePorts(1)}\n0 alive`;
  for (const name of "abc") {
    folder.write({ [`${name}.input`]: script, [`${name}.output`]: "alive 0" });
  }
  const process = folder.writeProcess("correct", freePorts(8), "echo start >>log");
  folder.writeScript("stopall", "echo stopall >>log");
  const { code, stdout, stderr } = await ovid([
    "grade",
    folder.path,
    "--process",
    process,
    "--jobs=3",
  ]);
  assertEquals(code, 0, stdout + stderr);
  assertMatch(stderr, /^ovid: with --process, scripts run one at a time/);
  // On a busy machine a script may need its second run.
  assertMatch(Deno.readTextFileSync(folder.file("log")), /^(start\nstopall\n){3,6}$/);
});

Deno.test("ovid grade --jobs: simulations of agents run side by side, and a failure is explained", async () => {
  using lab = new Folder();
  const tests = projectPath("examples/agent_lab/tests");
  for (const { name } of Deno.readDirSync(tests)) {
    if (name === "points.json") continue;
    const text = Deno.readTextFileSync(`${tests}/${name}`);
    lab.write({ [`a/${name}`]: text, [`b/${name}`]: text });
  }
  // The files of a test replace those of the submission.
  lab.write({
    "a/member.ts": Deno.readTextFileSync(projectPath("examples/agent_lab/skeleton/member.ts")),
    "points.json": '{ "b/causal": { "runs": 3 } }',
  });
  const solution = projectPath("examples/agent_lab/solution");
  const { stdout, stderr } = await ovid(["grade", lab.path, "--agents", solution, "--jobs=2"]);
  assertMatch(
    withoutTimes(stdout),
    /^a\/causal wrong\n {2}SAFETY: .*Again with:.*\nb\/causal correct\n1 of 2 correct\n$/s,
  );
  // A simulation does not depend on the load, so one that fails is not run again.
  assertEquals(stderr, "");
});

Deno.test("ovid grade --jobs: refuses what is not a number of jobs", async () => {
  using folder = new Folder();
  for (const value of ["0", "-1", "1.5", "many", "257"]) {
    const { code, stdout, stderr } = await ovid(["grade", folder.path, `--jobs=${value}`]);
    assertEquals([code, stdout, stderr], [
      2,
      "",
      `ovid: Cannot use "${value}" for --jobs, expected a whole number from 1 to 256\n`,
    ]);
  }
});

/** How many processes have this text in their arguments. */
async function processesWith(text) {
  const pids = Array.from(Deno.readDirSync("/proc"), ({ name }) => name).filter(Number);
  const lines = pids.map((pid) => Deno.readTextFile(`/proc/${pid}/cmdline`).catch(() => ""));
  return (await Promise.all(lines)).filter((line) => line.includes(text)).length;
}

Deno.test({
  name: "ovid grade --jobs: Ctrl-C keeps the results, and leaves no server or data (needs Linux)",
  ignore: Deno.build.os !== "linux",
}, async () => {
  using folder = new Folder();
  using temporary = new Folder();
  const port = freePorts(2);
  const endless = `127.0.0.1:${port + 1} start ${port}\nsleep 600000`;
  folder.write({ "grid.json": dummies(port + 1) });
  for (const name of "abcde") {
    folder.write({ [`${name}.input`]: name === "b" ? "exit" : endless, [`${name}.output`]: "" });
  }
  const env = { TMPDIR: temporary.path };
  await using grading = new Running(["grade", folder.path, "--jobs=3"], { env });
  // Each server has its data in the temporary folder. The third starts when b has ended.
  await eventually("three servers run", async () => await processesWith(temporary.path) === 3);
  grading.kill("SIGINT");
  assertEquals((await grading.end()).code, 130);
  assertEquals(withoutTimes(grading.stdout), "b correct\n1 of 1 correct; interrupted\n");
  assertEquals(await processesWith(temporary.path), 0);
  assertEquals([...Deno.readDirSync(temporary.path)], []);
});
