// What `ovid compact` prints about activities that have given up. It names no key, since a key may
// be the very text that was to be erased.

import {
  type CompactionVerdict,
  type FailureCount,
  verdicts,
} from "../../core/contract/compaction.ts";
import { printable } from "../../core/text/escape.ts";
import { nextCommand } from "../grid/next_command.ts";
import type { ParsedArguments } from "../shell/command.ts";

const reasons: Readonly<Record<CompactionVerdict, string>> = {
  erased: "abandoned when the entity was deleted",
  outlives: "begun by the step that deleted the entity, or by work that went on after it",
  inUse: "of a deleted entity whose key is in use again",
  unknown: "of a deleted entity; its record does not say whether the deleting step began it",
  notAbandoned: "not abandoned by a deletion",
};

function linesOf(heading: string, failures: readonly FailureCount[]): string[] {
  const lines = verdicts.flatMap((verdict) =>
    failures.filter((each) => each.verdict === verdict)
      .map(({ agent, name, count }) => `  ${agent}: ${count} ${name}, ${reasons[verdict]}`)
      .sort()
  );
  return lines.length === 0 ? [] : [heading, ...lines.map(printable)];
}

/** The lines about the failures that were erased and kept, with commands for the kept ones. */
export function describeFailures(
  call: ParsedArguments,
  failures: readonly FailureCount[],
): string[] {
  const erased = failures.filter(({ verdict }) => verdict === "erased");
  const kept = failures.filter(({ verdict }) => verdict !== "erased");
  const [first, second] = new Set(kept.map(({ agent }) => agent));
  const work = (...operands: string[]) =>
    nextCommand(call, "work", [second === undefined ? first ?? "" : "AGENT", ...operands]);
  return [
    ...linesOf("Erased these failed activities:", erased),
    ...linesOf("Kept these failed activities, with their keys, inputs and errors:", kept),
    ...kept.length === 0 ? [] : [
      `  To list or retry them: ${work()}`,
      `  To erase one for good, cancel it and compact again: ${work("cancel", "ID")}`,
    ],
  ];
}
