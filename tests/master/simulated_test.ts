// Scripts on simulated boxes: the master prints the same as with processes, in no time.

import { assert, assertEquals, assertLess, assertMatch, assertThrows } from "@std/assert";
import { fromFileUrl } from "@std/path";
import { command } from "../../cli/grade/grade.ts";
import { simulated } from "../../cli/grade/simulated_platform.ts";
import { parseCall, UsageError } from "../../cli/shell/command.ts";
import { gradeFolder } from "../../master/grader.ts";
import type { MasterOptions } from "../../master/master.ts";
import { allPass } from "../../master/report.ts";
import type { ScriptDialect } from "../../master/script.ts";
import { Folder, freePorts, runScript } from "./support.ts";

const conformance = fromFileUrl(new URL("../conformance", import.meta.url));

const gradeSimulated = (folder: string) => gradeFolder(folder, simulated);

async function simulate(script: string, options: Partial<MasterOptions> = {}) {
  const { launcher, platform } = simulated;
  return await runScript(script, {
    ...{ launcher, platform: platform(options.dialect ?? "numeric"), timeoutMs: 120_000 },
    ...options,
  });
}

for (const [suite, count] of [["goovid/chatroom", 7], ["goovid/grid", 7], ["ovid", 2]] as const) {
  Deno.test(`gradeSimulated: all of ${suite} passes`, async () => {
    const report = await gradeSimulated(`${conformance}/${suite}`);
    assertEquals(report.tests.filter(({ verdict }) => verdict !== "correct"), []);
    assertEquals([report.tests.length, allPass(report)], [count, true]);
  });
}

Deno.test("a simulated script does not really sleep", async () => {
  const begunAt = performance.now();
  assertEquals((await simulate("sleep 100000")).exitCode, 0);
  assertLess(performance.now() - begunAt, 100_000);
});

Deno.test("gradeSimulated: a wrong expectation is found, and a missing one, and a missing grid", async () => {
  using folder = new Folder();
  folder.write({
    "a.input": "0 start 2 10000\n0 alive\n",
    "a.output": "alive 0,1\n",
    "b.input": "exit\n",
    "c.input": "127.0.0.1:5000 start 10000\n",
    "c.output": "",
    "d.input": "sleep\tx\n",
    "d.output": "",
  });
  const [a, b, c, d] = (await gradeSimulated(folder.path)).tests;
  assertEquals([a?.verdict, a?.expected, a?.actual], ["wrong", "alive 0,1", "alive 0"]);
  assertEquals([b?.verdict, b?.faults], ["ungraded", ['There is no "b.output" beside the script']]);
  assertEquals(c?.verdict, "ungraded");
  assertMatch(c?.faults[0] ?? "", /^There is no grid/);
  // The original crashed here: no output, as expected, but it must not count as a pass.
  assertEquals([d?.verdict, d?.actual], ["ungraded", undefined]);
});

Deno.test("gradeSimulated: reads what editors on Windows write", async () => {
  using folder = new Folder();
  folder.write({
    "a.input": "\uFEFF0 start 1 10000\r\n0 alive\r\n",
    "a.output": "\uFEFFalive 0\r\n",
    "points.json": '\uFEFF{ "a": 5 }\r\n',
  });
  const { tests } = await gradeSimulated(folder.path);
  assertEquals(tests.map(({ verdict, points }) => [verdict, points]), [["correct", 5]]);
});

Deno.test("gradeSimulated: debug changes no verdict", async () => {
  const report = await gradeFolder(`${conformance}/goovid/chatroom`, { ...simulated, debug: true });
  assertEquals(allPass(report), true);
});

Deno.test("gradeSimulated: an answer has its time limit, on both sides of it", async () => {
  using folder = new Folder();
  folder.write({ "a.input": "0 start 1 10000\n0 alive", "a.output": "alive 0" });
  const verdict = async (answerMsMax: number) =>
    (await gradeFolder(folder.path, { ...simulated, answerMsMax })).tests[0]?.verdict;
  assertEquals([await verdict(0.5), await verdict(2)], ["timeout", "correct"]);
});

Deno.test("gradeSimulated: each answer names its command, also one that is given during a sleep", async () => {
  using folder = new Folder();
  folder.write({
    "a.input":
      "0 start 2 10000\n1 start 2 10001\n\n0 alive\n9 get\n0 broadcast a\nsleep 100\n1 crash\n" +
      "1 start 2 10001\n1 get\nsleep 100\n0 get\n",
    "a.output": "alive 0,1\nMaster or testcase error!\nmessages a\nmessages a",
  });
  const [result] = (await gradeSimulated(folder.path)).tests;
  assertEquals(result?.diff, [
    { side: "both", text: "alive 0,1", line: 4, command: "0 alive", server: "0" },
    { side: "both", text: "Master or testcase error!" },
    { side: "expected", text: "messages a" },
    { side: "actual", text: "messages ", line: 10, command: "1 get", server: "1" },
    { side: "both", text: "messages a", line: 12, command: "0 get", server: "0" },
  ]);
});

const odd: readonly (readonly [ScriptDialect, string])[] = [
  ["numeric", "hello\n0 get\n"],
  ["numeric", "x start 3 10000\n0 get\n"],
  ["numeric", "0 dance\n\n  \n0 get\n1 broadcast\n2 crash\nexit\n0 alive\n"],
  ["numeric", "0 start 3\n0 start 3 x\n0 get\n"],
  ["numeric", "0 start 3 70000\n3 start 3 10000\n0 start 0 10000\n-1 get\n00 get\n"],
  ["numeric", "sleep\nsleep x\nsleep -1\nsleep 1.5\n+0 get\nexit now\n"],
  ["box", "hello\n127.0.0.1:5000 get\n127.0.0.1:5000 dance\nsleep x\n"],
  ["box", "127.0.0.1:7 start 10000\n127.0.0.1:5000 start x\nb get\n"],
];

for (const [dialect, script] of odd) {
  Deno.test(`SimulatedPlatform: says what the master says about ${JSON.stringify(script)}`, async () => {
    const options = { dialect, ...dialect === "box" ? { boxes: ["127.0.0.1:5000"] } : {} };
    const real = await runScript(script, options);
    const simulated = await simulate(script, options);
    assertEquals(simulated.out, real.out);
    assertEquals([simulated.faults, simulated.notes], [real.faults, real.notes]);
    assert(real.notes.length > 0);
  });
}

Deno.test("SimulatedPlatform: says what the master says about servers told odd things", async () => {
  const port = freePorts(2);
  const script = `0 start 2 ${port}
0 start 2 ${port + 1}
1 start 2 ${port}
1 start 2 ${port + 1}
1 alive
0 broadcast
1 broadcast a, b  c
0 crash
0 crash
0 get
0 broadcast lost
1 alive
0 start 2 ${port}
0 get
1 get
2 get
0 alive`;
  const real = await runScript(script);
  const simulated = await simulate(script);
  assertEquals(simulated.out, real.out);
  assertEquals([simulated.faults, simulated.notes], [real.faults, real.notes]);
  assertEquals([simulated.out.length, simulated.faults.length], [6, 4]);
});

Deno.test("SimulatedPlatform: a script has its time limit in virtual time, on both sides of it", async () => {
  const before = await simulate("sleep 119999\nhello\n");
  assertEquals([before.ended, before.out], ["script", ["Invalid command: hello"]]);
  const at = await simulate("sleep 120000\nhello\n");
  assertEquals([at.ended, at.out], ["timeout", ["Timeout!"]]);
  assertEquals(at.notes, ["The script did not end within 120 s"]);
  const own = await simulate("0 start 1 10000\nsleep 20\n0 alive", { timeoutMs: 20 });
  assertEquals(own.out, ["Timeout!"]);
});

Deno.test("SimulatedPlatform: servers that Ovid's own would refuse to be are faults", async () => {
  const { faults, out } = await simulate("0 start 1 9999\n0 get\n1 start 1001 10000\n0 crash\n");
  assertEquals(out, []);
  assertEquals(faults, [
    "Server 0 ended with code 2 before it accepted a master on port 9999; its last words:\n" +
    "  its port would be 9999, expected 10000 or higher",
    "Server 0 ended with code 2, and cannot answer get in line 2",
    "Server 1 ended with code 2 before it accepted a master on port 10000; its last words:\n" +
    "  it is one of 1001, expected at most 1000",
  ]);
  assertEquals((await simulate("0 start 1000 10000\n0 alive")).out, ["alive 0"]);
});

Deno.test("SimulatedPlatform: a long sleep can be interrupted", async () => {
  const { ended, out } = await simulate("sleep 1000000\nhello\n", {
    timeoutMs: 10_000_000,
    signal: AbortSignal.abort(),
  });
  assertEquals([ended, out], ["signal", []]);
});

Deno.test("ovid grade: --simulated and --process exclude each other", () => {
  assertThrows(
    () => parseCall(command, ["tests", "--simulated", "--process=./process"]),
    UsageError,
    "Cannot use --simulated with --process. Leave out one of them",
  );
});
