import { assert, assertEquals } from "@std/assert";
import type { RepairRefusal } from "../../core/contract/repair_choices.ts";
import { parseCall, type ParsedArguments } from "../shell/command.ts";
import { describeRefusal, refusalOfRun } from "./refusal.ts";
import { shownMax } from "./refusal_groups.ts";
import { command } from "./send.ts";
import { OutcomeTally } from "./tally.ts";

function callWith(...flags: string[]): ParsedArguments {
  const call = parseCall(command, ["my grid.json", "checkout", "{}", ...flags]);
  assert(call);
  return call;
}

const refusalOf = (step: string, value: string): RepairRefusal => ({
  error:
    `Cannot repair the run: name it\n  ${step}, input ${value}\n  ovid send GRID checkout '{}'`,
  choices: [{ keep: [step] }],
});

const bulk = callWith("--where", "status=stuck", "--where", "startedAt>=2025-01-31");

Deno.test("refusalOfRun() tells each refusal from an answer that only describes the run", () => {
  const cannotDelete = "Cannot delete the run: it has not ended";
  const cases = [
    ["start", { status: "failed", error: cannotDelete }, false],
    ["cancel", { status: "unknown" }, true],
    ["cancel", { status: "cancelled", error: "it was cancelled" }, false],
    ["workflow.delete", { status: "running", error: cannotDelete }, true],
    ["workflow.delete", { status: "unknown" }, false],
    ["workflow.repair", { status: "unknown", error: "Cannot repair the run: none" }, true],
    ["workflow.repair", { status: "stuck", error: "TypeError" }, false],
    ["status", { status: "unknown" }, false],
    ["approve", { status: "unknown" }, false],
  ] as const;
  for (const [type, fields, isRefused] of cases) {
    const refusal = refusalOfRun(type, { type: "run", ...fields });
    assertEquals(refusal !== undefined, isRefused, `${type} ${JSON.stringify(fields)}`);
  }
});

Deno.test("describeRefusal() gives commands for the same boxes, without the used key", () => {
  const call = callWith("--key", "k1", "--port-offset", "7");
  assertEquals(describeRefusal(refusalOf("charge", "GRID\x1b[2J\r"), call, "o'1"), [
    "Cannot repair the run: name it",
    "  charge, input GRID\\u001b[2J\\r",
    `  ovid send 'my grid.json' checkout '{"type":"workflow.repair","key":"o'\\''1","keep":["charge"]}' --port-offset 7`,
  ]);
});

Deno.test("OutcomeTally shows one refusal for each set of choices, and failures beside them", () => {
  const tally = new OutcomeTally();
  tally.addRefusal("x", refusalOf("issue", "0"));
  for (let at = 0; at < 200; at++) tally.addRefusal(`o${at}`, refusalOf("charge", `${at}`));
  tally.addProblem({ key: "y", outcome: "failed", why: "it threw" });
  const commandOf = (step: string): string =>
    `  ovid send 'my grid.json' checkout '{"type":"workflow.repair","keep":["${step}"]}' --where status=stuck --where 'startedAt>=2025-01-31'`;
  assertEquals(tally.details(bulk), [
    "failed y: it threw",
    "",
    "200 runs refused: o0, o1, o2, o3, o4 and 195 more. The answer of o0:",
    "Cannot repair the run: name it",
    "  charge, input 0",
    commandOf("charge"),
    "",
    "1 run refused: x",
    "Cannot repair the run: name it",
    "  issue, input 0",
    commandOf("issue"),
    "",
    "Each command goes to all runs that match, not only to those of its refusal.",
    'To reach fewer, add a --where, or give the message a "key" in place of --where.',
  ]);
});

Deno.test("OutcomeTally limits the refusals without choices, which crowd out no others", () => {
  const tally = new OutcomeTally();
  for (let at = 0; at < shownMax.groups + 2; at++) {
    tally.addRefusal(`o${at}`, { error: `Cannot repair the run: ${at}`, choices: [] });
  }
  tally.addRefusal("x", refusalOf("charge", "0"));
  const lines = tally.details(bulk);
  assertEquals(lines.filter((line) => line.startsWith("Cannot")).length, shownMax.groups + 1);
  assert(lines.includes("1 run refused: x"));
  assert(lines.includes("2 other runs refused too"));
});
