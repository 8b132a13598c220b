// Servers by others, as in courses: correct ones that look wrong at first, and scripts that fail, hang or kill every
// process that they find.

import { assertEquals, assertLess, assertMatch, assertStringIncludes } from "@std/assert";
import { fromFileUrl } from "@std/path";
import { foreignLauncher, runBuild } from "../../master/foreign.ts";
import { gradeFolder } from "../../master/grader.ts";
import type { TestResult } from "../../master/report.ts";
import { eventually } from "../eventually.ts";
import { Folder, freePorts, runScript, withoutLoadNotices } from "./support.ts";

const root = fromFileUrl(new URL("../../", import.meta.url));

async function gradeOne(folder: Folder, input: string, output: string): Promise<TestResult> {
  folder.write({ "a.input": input, "a.output": output });
  const launcher = foreignLauncher(folder.file("process"));
  const { tests: [result] } = await gradeFolder(folder.path, { launcher, timeoutMs: 20_000 });
  if (result === undefined) throw new Error("There is no result");
  return result;
}

const twoServers = (port: number) => `0 start 2 ${port}\n1 start 2 ${port + 1}\n`;

for (const mode of ["counted", "pieces", "crlf"] as const) {
  Deno.test(`gradeFolder: a server passes whose answers are ${mode}`, async () => {
    using folder = new Folder();
    folder.writeProcess(mode);
    const script = `${twoServers(freePorts(2))}0 broadcast 7-é\nsleep 100\n1 get\n1 alive\n0 get\n`;
    const result = await gradeOne(folder, script, "messages 7-é\nalive 0,1\nmessages 7-é\n");
    assertEquals([result.verdict, result.notes], ["correct", []], JSON.stringify(result));
  });
}

Deno.test("gradeFolder: a server passes that at first takes all others for alive", async () => {
  using folder = new Folder();
  folder.writeProcess("hopeful");
  const result = await gradeOne(folder, `0 start 3 ${freePorts(1)}\n0 alive\n`, "alive 0\n");
  assertEquals([result.verdict, result.notes], ["correct", []], JSON.stringify(result));
});

Deno.test("gradeFolder: a server passes that ends its connection after each answer", async () => {
  using folder = new Folder();
  folder.writeProcess("brief");
  const script = `0 start 1 ${freePorts(1)}\n${"0 alive\n0 get\n".repeat(20)}`;
  const result = await gradeOne(folder, script, "alive 0\nmessages \n".repeat(20));
  assertEquals([result.verdict, result.notes], ["correct", []], JSON.stringify(result));
});

Deno.test("gradeFolder: a failure without the original's pauses does not count", async () => {
  using folder = new Folder();
  folder.writeProcess("unlinked");
  const script = `${twoServers(freePorts(2))}1 broadcast x\nsleep 100\n0 get\n`;
  const result = await gradeOne(folder, script, "messages x\n");
  assertEquals([result.verdict, result.runs], ["correct", 2], JSON.stringify(result));
  assertMatch(result.notes.join("\n"), /^Run again with the full pauses .* without them: wrong$/);
});

Deno.test("gradeFolder: a server passes that needs more than three seconds on a slow machine", async () => {
  using folder = new Folder();
  folder.writeProcess("sluggish");
  const result = await gradeOne(folder, `${twoServers(freePorts(2))}0 alive\n`, "alive 0,1\n");
  assertEquals(result.verdict, "correct", JSON.stringify(result));
});

Deno.test("gradeFolder: the last code of ./process does not matter when it leaves a server running", async () => {
  using folder = new Folder();
  folder.writeProcess("slow", freePorts(8), "false");
  const result = await gradeOne(folder, `0 start 1 ${freePorts(1)}\n0 alive\n`, "alive 0\n");
  assertEquals([result.verdict, result.notes], ["correct", []], JSON.stringify(result));
});

Deno.test("Master.run: an answer without end is shown, and one server costs no more than its limit", async () => {
  using folder = new Folder();
  const started = performance.now();
  const { out, faults, exitCode } = await runScript(`0 start 1 ${freePorts(1)}\n0 alive\n0 get`, {
    launcher: foreignLauncher(folder.writeProcess("unended")),
    answerMsMax: 300,
  });
  assertEquals([out, exitCode], [["Timeout!"], 124]);
  assertMatch(
    faults.join("\n"),
    /^Server 0 did not answer alive in line 2 within 0.3 s; it sent "alive 0/,
  );
  assertLess(performance.now() - started, 10_000);
});

Deno.test("Master.run: an answer that comes too late during a sleep is too late", async () => {
  using folder = new Folder();
  const { out, faults } = await runScript(`0 start 1 ${freePorts(1)}\n0 alive\nsleep 4000\n0 get`, {
    launcher: foreignLauncher(folder.writeProcess("late")),
    answerMsMax: 1000,
  });
  assertEquals(out, ["alive 0", "Timeout!"]);
  assertEquals(faults, ["Server 0 did not answer alive in line 2 within 1 s"]);
});

Deno.test("gradeFolder: a failure names the files that servers kept, unless ./stopall removes them", async () => {
  using folder = new Folder();
  folder.writeScript("process", "mkdir -p logs; echo started >>logs/$1; exit 1");
  folder.write({ "logs/notes": "not touched" });
  const script = `0 start 1 ${freePorts(1)}\n`;
  const kept =
    "The servers found files of earlier runs: logs/0. If they read them, ./stopall must remove them";
  assertEquals((await gradeOne(folder, script, "")).faults.slice(1), [kept]);
  assertEquals((await gradeOne(folder, script, "")).faults.slice(1), [kept]);
  folder.writeScript("stopall", "rm logs/0");
  assertEquals((await gradeOne(folder, script, "")).faults.slice(1), []);
});

Deno.test("gradeFolder: says why ./process cannot be run", async () => {
  using folder = new Folder();
  const script = `0 start 1 ${freePorts(1)}\n`;
  const fault = async () => (await gradeOne(folder, script, "")).faults.join("\n");
  const { verdict, runs, ms } = await gradeOne(folder, `${script}sleep 60000`, "");
  assertEquals([verdict, runs, ms < 10_000], ["error", 1, true], "the script itself is not run");
  assertMatch(await fault(), /^Cannot run ".*process": there is no such file$/);
  folder.write({ process: "#!/no/such/shell\n" });
  assertMatch(await fault(), /: it needs chmod \+x$/);
  Deno.chmodSync(folder.file("process"), 0o755);
  assertMatch(await fault(), /: its first line names \/no\/such\/shell, which is not installed$/);
  for (const first of ["#!/bin/sh", "#!/usr/bin/env python3"]) {
    folder.write({ process: `${first}\r\nexit\r\n` });
    assertMatch(await fault(), /: its lines end in CR LF, the shell needs LF$/);
  }
  folder.write({ process: "#!/bin/sh\nexec ./server\n" });
  assertMatch(await fault(), /^Server 0 ended with code 127 before .*\.\/server/s);
});

Deno.test("Master.run: says that a server listens on the other localhost", async () => {
  using folder = new Folder();
  const listen = 'Deno.listen({ hostname: "::1", port: Number(Deno.args[2]) }).accept()';
  folder.writeScript("process", `exec '${Deno.execPath()}' eval '${listen}' "$@"`);
  const { faults } = await runScript(`0 start 1 ${freePorts(1)}`, {
    launcher: foreignLauncher(folder.file("process")),
  });
  assertMatch(faults.join(), /accepts no master .*; it listens on \[::1\], expected 127\.0\.0\.1$/);
});

Deno.test("gradeFolder: servers and scripts do not get the grader's secrets", async () => {
  using folder = new Folder();
  const scripts = ["build", "process", "stopall"];
  for (const name of scripts) {
    folder.writeScript(name, `echo "$TEACHER_TOKEN,$HOME" >${name}.txt; exit 1`);
  }
  Deno.env.set("TEACHER_TOKEN", "secret");
  try {
    await runBuild({ folder: folder.path, msMax: 10_000 });
    await gradeOne(folder, `0 start 1 ${freePorts(1)}\n`, "");
  } finally {
    Deno.env.delete("TEACHER_TOKEN");
  }
  for (const name of scripts) {
    const seen = Deno.readTextFileSync(folder.file(`${name}.txt`));
    assertEquals(seen, `,${Deno.env.get("HOME") ?? ""}\n`, name);
  }
});

Deno.test("gradeFolder: servers and builds use UTF-8, whatever the grader uses", async () => {
  using folder = new Folder();
  const before = Deno.env.get("LC_ALL");
  Deno.env.set("LC_ALL", "C");
  try {
    folder.writeScript("build", "locale charmap >built");
    folder.writeScript("process", "locale charmap >run; exit 1");
    await runBuild({ folder: folder.path, msMax: 10_000 });
    await gradeOne(folder, `0 start 1 ${freePorts(1)}\n`, "");
  } finally {
    if (before === undefined) Deno.env.delete("LC_ALL");
    else Deno.env.set("LC_ALL", before);
  }
  const used = ["built", "run"].map((name) => Deno.readTextFileSync(folder.file(name)));
  assertEquals(used, ["UTF-8\n", "UTF-8\n"]);
});

Deno.test("gradeFolder: ./stopall is run after each run of a script, and finds no process", async () => {
  using folder = new Folder();
  folder.writeProcess("correct");
  // As when a course grades files that its students own.
  if (Deno.uid() === 0) Deno.chownSync(folder.path, 65534, 65534);
  folder.writeScript("stopall", 'echo "$(pgrep -f .; ps; echo run)" >> seen\npkill -f process');
  const result = await gradeOne(folder, "sleep 1", "");
  assertEquals([result.verdict, result.notes], ["correct", []]);
  assertEquals(Deno.readTextFileSync(folder.file("seen")), "run\n");
});

Deno.test("gradeFolder: a ./stopall that hangs or cannot be run is noted, and changes no verdict", async () => {
  using folder = new Folder();
  folder.writeProcess("correct");
  folder.writeScript("stopall", "trap '' TERM\nwhile :; do sleep 1; done");
  const hung = await gradeOne(folder, "sleep 1", "");
  assertEquals([hung.verdict, hung.notes], ["correct", ["./stopall did not end within 5 s"]]);
  Deno.chmodSync(folder.file("stopall"), 0o644);
  const refused = await gradeOne(folder, "sleep 1", "");
  assertEquals(refused.verdict, "correct");
  assertEquals(refused.notes, ["./stopall cannot be run: it needs chmod +x"]);
});

async function ovid(args: readonly string[], env: Readonly<Record<string, string>> = {}) {
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "-q", `--config=${root}deno.json`, `${root}cli/main.ts`, ...args],
    env,
  }).output();
  const text = new TextDecoder();
  return { code, stdout: text.decode(stdout), stderr: text.decode(stderr) };
}

Deno.test("ovid grade: outlives a ./stopall that kills all processes with the name of ./process", async () => {
  using folder = new Folder();
  const file = folder.writeProcess("correct");
  folder.writeScript(
    "stopall",
    `pkill -9 -f ${file}\nps ax | grep ${file} | awk '{ print $1 }' | xargs kill -9`,
  );
  const test = { "a.input": `0 start 1 ${freePorts(1)}\n0 alive\n`, "a.output": "alive 0\n" };
  folder.write({ ...test, "b.input": "exit", "b.output": "" });
  // With process namespaces for scripts, and without them.
  folder.writeScript("unshare", "exit 1");
  const path = Deno.env.get("PATH") ?? "";
  for (const PATH of [path, `${folder.path}:${path}`]) {
    const { code, stdout, stderr } = await ovid(["grade", folder.path, "--process", file], {
      PATH,
    });
    assertEquals([code, withoutLoadNotices(stderr)], [0, ""], stdout);
    assertStringIncludes(stdout, "2 of 2 correct");
  }
});

Deno.test("ovid grade --build: runs ./build first, if there is one, and reports what it said if it fails", async () => {
  using folder = new Folder();
  folder.write({ "a.input": "sleep 1", "a.output": "alive 0" });
  folder.writeScript("process", "exit 1");
  const args = ["grade", folder.path, "--process", folder.file("process")];
  const without = await ovid([...args, "--build"]);
  assertEquals([without.code, withoutLoadNotices(without.stderr)], [1, ""]);
  folder.writeScript("build", "echo built > result");
  const unbuilt = await ovid(args);
  assertEquals(unbuilt.code, 1);
  assertStringIncludes(unbuilt.stderr, "--build runs it first");
  const built = await ovid([...args, "--build"]);
  assertEquals([built.code, withoutLoadNotices(built.stderr)], [1, ""]);
  assertEquals(Deno.readTextFileSync(folder.file("result")), "built\n");
  folder.writeScript("build", "echo no semicolon; exit 2");
  const failed = await ovid([...args, "--build", "--json"]);
  const why =
    `Cannot build "${folder.path}": ./build ended with code 2; its last words:\n  no semicolon`;
  assertEquals([failed.code, failed.stderr], [1, `ovid: ${why}\n`]);
  const report = JSON.parse(failed.stdout);
  assertEquals([report.submission, report.passed, report.failed], [folder.path, 0, 1]);
  assertEquals([report.tests[0].verdict, report.tests[0].faults], ["error", [why]]);
});

Deno.test("runBuild: ends a build that hangs, with all that it started", async () => {
  using folder = new Folder();
  folder.writeScript("build", "trap '' TERM\nsleep 1000 & echo $! > pid\nwait");
  const why = await runBuild({ folder: folder.path, msMax: 500 });
  assertEquals(why, "./build did not end within 0.5 s");
  const pid = Deno.readTextFileSync(folder.file("pid")).trim();
  await eventually("its child has ended", async () => {
    const { stdout } = await new Deno.Command("ps", { args: ["-o", "stat=", "-p", pid] }).output();
    // It was killed, and may be a zombie.
    return /^(Z|$)/.test(new TextDecoder().decode(stdout));
  });
});
