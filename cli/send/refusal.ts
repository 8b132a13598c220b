// Formats a run's refusal of `workflow.repair` for a terminal, with commands that can be pasted.

import {
  linesOfRefusal,
  type RepairChoice,
  type RepairRefusal,
} from "../../core/contract/repair_choices.ts";
import { printable } from "../../core/text/escape.ts";
import { repairType } from "../../core/workflow/protocol.ts";
import { nextCommand, repeatFlags } from "../grid/next_command.ts";
import type { Call } from "../shell/command.ts";

/** @param key The run's key. Without it, the commands have the `--where` of `call`. */
export function describeRefusal(refusal: RepairRefusal, call: Call, key?: unknown): string[] {
  const [, agent = ""] = call.operands;
  // A refusal is a stored answer, so `--key` and `--as` would only fetch it again.
  const flags = repeatFlags(call, ["where", "operator", "timeout"]);
  const commandOf = (choice: RepairChoice): string =>
    nextCommand(call, "send", [agent, JSON.stringify({ type: repairType, key, ...choice })], flags);
  return linesOfRefusal(refusal).map((line) =>
    typeof line === "string" ? printable(line) : `  ${commandOf(line)}`
  );
}
