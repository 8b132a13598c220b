// A mistake in a test's files never costs a student points, and is never silent.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { simulated } from "../../cli/grade/simulated_platform.ts";
import { gradeFolder, readTests } from "../../master/grader.ts";
import { labsByName } from "../../master/labs.ts";
import { writers } from "../../master/writers.ts";
import { formatReport } from "../rigs/grade_report.ts";
import { savedForms } from "../rigs/saved_forms.ts";
import { Folder } from "./support.ts";

const style = { colour: false, verbose: false };
const start = "0 start 1 10000\n";
const latin1 = (text) => Uint8Array.from(text, (sign) => sign.charCodeAt(0));

/** Grades tests that are given as `name: [script, output]`, beside other files. */
async function grade(tests, options = {}, others = {}) {
  using folder = new Folder().write(others);
  for (const [name, files] of Object.entries(tests)) {
    for (const [index, end] of ["input", "output"].entries()) {
      const [file, content] = [`${name}.${end}`, files[index]];
      if (typeof content === "string") folder.write({ [file]: content });
      else Deno.writeFileSync(folder.file(file), content);
    }
  }
  return await gradeFolder(folder.path, { ...simulated, ...options });
}

const verdicts = ({ tests }) => tests.map(({ name, verdict }) => `${name} ${verdict}`);

Deno.test("gradeFolder: every saved form of a test passes", async () => {
  const outputs = savedForms("# Empty\nmessages\n\nmessages é\n");
  const scripts = savedForms(`# Alone\n${start}0\tGET\n\n0 Broadcast é\nSleep 9 # ms\n0 get\n`);
  const { tests } = await grade(
    Object.fromEntries(scripts.map(([form, bytes], at) => [form, [bytes, outputs.at(-at)[1]]])),
  );
  assertEquals(tests.map(({ verdict }) => verdict), Array(18).fill("correct"));
});

Deno.test("gradeFolder: a test that no server could pass is ungraded, with file and line", async () => {
  const said = (text) => `${start}0 broadcast ${text}\nsleep 9\n0 get`;
  const { tests } = await grade({
    a: [`${start}0 alvie`, "alive 0"],
    b: [`${start}1 alive`, "alive 0"],
    c: [`${start}0 crash\n0 get`, "messages"],
    d: [`${start}0 alive`, "Expected:\nalive 0"],
    e: [`${start}0 add a b\n0 gte a`, "b"],
    f: [latin1(said("\xe4")), "messages д"],
    g: [latin1(said("\xe4")), latin1("messages \xe4")],
    h: [latin1(said("\xe4")), latin1("messages \xe4,\xe4")],
    i: [`${start}0 alive\nexit\n0 alive`, "alive 0"],
    j: [said("é"), "messages e\u0301"],
    k: [said("a"), "\n"],
    l: ["", "alive 0"],
  });
  assertEquals(
    tests.map(({ verdict, faults, warnings = faults }) => `${verdict} ${warnings[0].slice(0, 34)}`),
    [
      'ungraded a.input:2: Cannot read "0 alvie", ',
      "ungraded b.input:2: Server 1 was never star",
      "ungraded c.input:3: Server 0 has crashed by",
      "ungraded d.output:1: No server of the chatr",
      'ungraded e.input:3: Cannot read "0 gte a" i',
      "ungraded f.input:2: It has the byte 0xE4, w",
      "correct g.input:2: It has the byte 0xE4, w",
      "wrong h.input:2: It has the byte 0xE4, w",
      "correct i.input:4: The script ends with ex",
      "ungraded j.output:1: The script does not br",
      "ungraded k.output:1: It is empty, but the s",
      "ungraded l.input has no commands, but l.out",
    ],
  );
});

Deno.test("gradeFolder: an answer that no server can give fails Ovid's servers, but no student", async () => {
  const tests = { a: [`${start}0 broadcast hello\nsleep 9\n0 get`, "messages helo"] };
  const { tests: [own] } = await grade(tests);
  const why = 'a.output:1: The script does not broadcast "helo"';
  assertEquals([own.verdict, own.warnings], ["wrong", [why]]);
  const launcher = { ...simulated.launcher, needsPauses: true };
  const { tests: [student] } = await grade(tests, { launcher });
  assertEquals([student.verdict, student.faults], ["ungraded", [why]]);
});

Deno.test("gradeFolder: a script belongs to the lab of its neighbours, or to the one that is named", async () => {
  const plain = [`${start}0 get song`, "NONE"];
  const commit = [`${start}-1 ADD song u\n0 get song`, "u"];
  const chatroom = [`${start}0 get`, "messages"];
  assertEquals(verdicts(await grade({ a: plain, b: commit, c: chatroom })), [
    ...["a correct", "b correct", "c correct"],
  ]);
  assertEquals(verdicts(await grade({ a: plain })), ["a ungraded"]);
  assertEquals(verdicts(await grade({ a: plain }, { lab: labsByName.get("commit") })), [
    "a correct",
  ]);
  const { tests: [unclear] } = await grade({ a: plain, b: commit, c: [`${start}0 msg 1 a`, ""] });
  assertMatch(unclear.faults[0], /^a\.input may belong to the lab .* name one with `lab`$/);
});

Deno.test("gradeFolder: scripts of three-phase commit pass with the vote rule of either year", async () => {
  const script = "1 start 3 10001\n2 start 3 10002\n-1 add a 123456\n-1 add a 1234567\n2 get a";
  const tests = { 2016: [script, "1234567"], 2017: [script, "123456"], no: [script, "NONE"] };
  const by = async (name) =>
    (await grade(tests, { lab: labsByName.get(name) })).tests.map(({ verdict }) => verdict);
  assertEquals(await by(undefined), ["correct", "correct", "wrong"]);
  assertEquals(await by("commit2016"), ["correct", "wrong", "wrong"]);
  assertEquals(await by("commit2017"), ["wrong", "correct", "wrong"]);
});

Deno.test("gradeFolder: names the files that look like tests and are not run", async () => {
  const names = ["B.INPUT", "c.input.txt", "c.output", "d/points.json", "points.json.txt"];
  const report = await grade({ a: ["exit", ""] }, {}, {
    ...Object.fromEntries(names.map((name) => [name, ""])),
    ...{ "s.json": '{"simulation": {}}', "t.json": '{"Simulation": {}}', "notes.txt": "" },
  });
  assertEquals(report.skipped.map(({ file }) => file), [...names, "t.json", "s.json"]);
  assertMatch(formatReport(report, style), /^Skipped "c.output": there is no "c.input" beside/m);
});

Deno.test("readTests: finds a simulation in every saved form", async () => {
  using folder = new Folder();
  for (const [form, bytes] of savedForms('// A test\n{ "simulation": {} }')) {
    Deno.writeFileSync(folder.file(`${form}.json`), bytes);
  }
  assertEquals((await readTests(folder.path)).simulations.length, 18);
});

Deno.test("reports: names and output add no line, escape or formula", async () => {
  const name = " =1\nb correct\x1b[2J\u009b;@x";
  const script = `${start}0 broadcast \x1b]0;x\x07\u202e\nsleep 9\n0 get \x1b`;
  const report = await grade({ [name]: [script, "messages "] }, {}, { "\x1b\n.output": "" });
  const context = { now: 0, env: () => "x", file: "report", before: undefined };
  const texts = Object.values(writers).map((write) => write(report, context));
  for (const text of [formatReport(report, style), ...texts]) {
    assert(!/(?!\n)[\p{Cc}\p{Cf}]|^b correct/mu.test(text), text);
  }
  assertEquals(JSON.parse(writers.json(report, context)).tests[0].name, name);
  assertMatch(writers.csv(report, context), /^submission,points,max,' =1 b .*;'@x\n/);
  assertEquals(JSON.parse(writers.gradescope(report, context)).score, 0);
});
