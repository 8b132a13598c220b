// The parsers of a test's files: whatever a person may have typed gives the clean result, or a flaw
// with its line.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { decodeSavedJson } from "../core/config/saved_json.ts";
import { fc } from "../tests/rigs/fast_check.ts";
import { savedForms } from "../tests/rigs/saved_forms.ts";
import { compare, readExpected } from "./expected.ts";
import { labs } from "./labs.ts";
import { parsePoints, worthDefault } from "./points.ts";
import { readLabScript, readScript } from "./saved_script.ts";
import { parseLine } from "./script.ts";
import { slow } from "../tests/rigs/slow.ts";

const blank = fc.constantFrom(" ", "\t", "  ", "\u00a0");
const habits = fc.record({
  blank,
  edge: fc.constantFrom("", " ", "\t"),
  upper: fc.boolean(),
  before: fc.constantFrom("", "\n", " \t\n", "# 0 crash\n", "  // note\n"),
  after: fc.constantFrom("", " # note", "\t// note"),
});

/** A line as a person with these habits types it; the word at `verb` is its command. */
function typed(line, verb, { blank, edge, upper, before, after }) {
  const words = line.split(" ").map((word, at) => upper && at === verb ? word.toUpperCase() : word);
  return before + edge + words.join(blank) + after + edge;
}

const linesOf = (text) => text.split("\n").filter((line) => line !== "");
const isRight = (diff) => diff.every(({ side }) => side === "both");

Deno.test("readScript() gives the clean script, however it was typed", () => {
  const line = fc.constantFrom("0 get", "0 get json", "0 alive", "sleep 10");
  fc.assert(fc.property(fc.array(line), habits, (middle, how) => {
    const lines = ["0 start 2 10000", ...middle, "0 crash", "exit"];
    const text = lines.map((line) => typed(line, line.startsWith("0") ? 1 : 0, how)).join("\n");
    const script = readScript(text, "numeric", "");
    assertEquals([linesOf(script.text), script.flaws], [lines, []]);
    assertEquals(script.text.split("\n").length, text.split("\n").length);
  }));
  const { text } = readScript("0\tBroadcast\tHi  # There\tx", "numeric", "");
  assertEquals(text, "0 broadcast Hi  # There\tx");
});

Deno.test("readScript() reports each line that the master would not understand", () => {
  const word = fc.oneof(fc.constantFrom("0", "start", "get", "sleep", "1", "#", "\t"), fc.string());
  const line = fc.array(word, { maxLength: 4 }).map((words) => words.join(" "));
  fc.assert(fc.property(fc.array(line, { minLength: 1 }), (lines) => {
    const { text, flaws } = readScript(lines.join("\n"), "numeric", "");
    for (const [index, line] of text.split("\n").entries()) {
      if (line === "exit") return;
      const isFatal = flaws.some((flaw) => flaw.line === index + 1 && flaw.weight === "fatal");
      if (parseLine(line, "numeric")?.kind === "malformed") assert(isFatal, line);
      if (line === "") assertMatch(lines[index], /^\s*($|#|\/\/)/);
    }
  }));
});

Deno.test("readLabScript() gives the clean line for each command of each lab", () => {
  fc.assert(fc.property(fc.constantFrom(...labs), habits, (lab, how) => {
    for (const [verb, { form }] of Object.entries(lab.commands)) {
      if (verb === "crashVoteReq") continue;
      const words = form.replace(/'(\w+)'|\w+/g, (_, literal) => literal ?? "1");
      const line = `${lab.isAddressed ? "-1 " : ""}${verb} ${words}`.trim();
      const { text, flaws } = readLabScript(typed(line, lab.isAddressed ? 1 : 0, how), lab, "");
      assertEquals(linesOf(text), [line]);
      assertEquals(flaws.filter(({ why }) => !why.includes("never started")), []);
    }
  }));
});

Deno.test("readExpected() accepts the right output however it was typed, and no other", () => {
  const answers = fc.array(fc.constantFrom("alive 0,1", "messages ", "messages a", "messages A"));
  fc.assert(fc.property(answers, answers, habits, (right, other, how) => {
    const text = right.map((line) => typed(line.trim(), 0, { ...how, after: "" })).join("\n");
    const expected = readExpected(text, undefined, "0 broadcast a\n0 broadcast A");
    const accepts = (lines) => isRight(compare(expected, lines.join("\n").trim(), undefined));
    assertEquals(expected.flaws, []);
    assertEquals([accepts(right), accepts(other)], [true, `${right}` === `${other}`]);
  }));
});

Deno.test("readExpected() keeps an answer that looks like a comment, and doubts a broken condition", () => {
  const [lab] = labs;
  assertEquals(readExpected("# note\n#1\n", lab, "-1 add song #1").meant, "#1");
  const conditions = [
    "{'count': 1, 'mandatory': 'a, b', 'optional': ''}",
    "{'count': 1, 'mandatory': 'a', 'optinal': 'b'}",
    "{'count': 1, 'mandatory': 'a'",
  ];
  assertEquals(readExpected(conditions.join("\n"), lab, "").flaws.map(({ line }) => line), [2, 3]);
  assert(isRight(compare(readExpected(conditions[0], lab, ""), "b,a", lab)));
});

slow.test("parsePoints() gives the same points in every saved form, with comments", () => {
  const name = fc.constantFrom("a", "b/c", "é", "x//y", "/*", "__proto__");
  const entries = fc.uniqueArray(fc.tuple(name, fc.nat(1000)), { selector: ([name]) => name });
  fc.assert(fc.property(entries, (entries) => {
    const members = entries.map(([name, points]) => `\t"${name}": /* worth */ ${points}`);
    const wanted = new Map(entries.map(([name, points]) => [name, { ...worthDefault, points }]));
    for (const [form, bytes] of savedForms(`// Points\n{\n${members.join(", // and\n")}\n}\n`)) {
      assertEquals(parsePoints(bytes, "points.json", [...wanted.keys()]), wanted, form);
    }
  }));
});

Deno.test("parsePoints() refuses anything else with a line", () => {
  const value = fc.dictionary(fc.constantFrom("points", "seed", "runs", "x"), fc.jsonValue());
  const text = fc.oneof(fc.string(), fc.json(), value.map((a) => JSON.stringify({ a })));
  fc.assert(fc.property(text, (text) => {
    let worth;
    try {
      worth = parsePoints(new TextEncoder().encode(text), "points.json", ["a"]);
    } catch (error) {
      return assertMatch(error.message, /^Cannot read "points.json": line \d+: .*expected/s);
    }
    assertEquals([...worth.keys()], Object.keys(JSON.parse(text)));
  }));
});

Deno.test("decodeSavedJson() changes nothing but comments", () => {
  const read = (text) => decodeSavedJson(new TextEncoder().encode(text), "a.json");
  fc.assert(fc.property(fc.json(), (json) => {
    const text = `["// /*", ${json}]`;
    assertEquals(read(`/* a\nb */${text}//`), `    \n    ${text}  `);
  }));
  assertEquals(read("{} /* x"), "{} /* x");
});
