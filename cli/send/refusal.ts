// Recognizes a run's refusal of a request, and formats it for a terminal, with commands that can be
// pasted. A run refuses in an ordinary answer, so no failure tells `ovid send` of it.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { refusalOfRepair } from "../../core/contract/is_workflow.ts";
import {
  choicesOf,
  linesOfRefusal,
  type RepairChoice,
  type RepairRefusal,
} from "../../core/contract/repair_choices.ts";
import { printable } from "../../core/text/escape.ts";
import { repairType } from "../../core/workflow/protocol.ts";
import { nextCommand, repeatFlags } from "../grid/next_command.ts";
import type { ParsedArguments } from "../shell/command.ts";

/**
 * The refusal in a run's answer to a request of this type; undefined if the run has accepted it.
 * Call it only for a workflow, since another agent's answer may have the same fields.
 */
export function refusalOfRun(type: string, answer: AnyMessage): RepairRefusal | undefined {
  const error = refusalOfRepair(type, answer);
  if (error !== undefined) return { error, choices: choicesOf(answer) };
  if (type === "cancel" && answer.status === "unknown") {
    const advice = "If a start is on its way, cancel again once it is answered";
    return { error: `Cannot cancel the run: the key has no run. ${advice}`, choices: [] };
  }
}

/** @param key The run's key. Without it, the commands have the `--where` of `call`. */
export function describeRefusal(
  refusal: RepairRefusal,
  call: ParsedArguments,
  key?: unknown,
): string[] {
  const [, agent = ""] = call.operands;
  // A refusal is a stored answer, so `--key` and `--as` would only fetch it again.
  const flags = repeatFlags(call, ["where", "operator", "timeout"]);
  const commandOf = (choice: RepairChoice): string =>
    nextCommand(call, "send", [agent, JSON.stringify({ type: repairType, key, ...choice })], flags);
  return linesOfRefusal(refusal).map((line) =>
    typeof line === "string" ? printable(line) : `  ${commandOf(line)}`
  );
}
