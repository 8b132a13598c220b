// Writes the command line that repeats a run. Pages and programs that run simulations show it, as `ovid sim` does.

import { faultNames } from "../../core/config/fault_kinds.ts";
import { shellWord } from "../../core/config/wording.ts";
import { formatScript } from "../faults/script.ts";
import type { Changes } from "./plan.ts";
import type { Verdict } from "./run.ts";

/** The flags of `ovid sim` for these changes. */
export function formatChanges({ sizes = {}, without = [], steps, script = [] }: Changes): string[] {
  const set = Object.entries(sizes).map(([name, value]) => `${name}=${value}`);
  const omitted = faultNames.every((kind) => without.includes(kind)) ? "all" : without.join(",");
  return [
    ...set.length === 0 ? [] : [`--set=${set.join(",")}`],
    ...omitted === "" ? [] : [`--without=${omitted}`],
    ...steps === undefined ? [] : [`--steps=${steps.length === 0 ? "none" : steps.join(",")}`],
    ...script.length === 0 ? [] : [`--script=${formatScript(script)}`],
  ];
}

/** @param from The old grid of a rehearsal. */
export function repeatCommand(name: string, seed: string, changes: Changes, from?: string): string {
  const old = from === undefined ? [] : ["--from", shellWord(from)];
  return ["ovid", "sim", shellWord(name), seed, ...old, ...formatChanges(changes)].join(" ");
}

/** The command that says more about a failure than `command` does. A run that is not deterministic cannot be shrunk. */
export function closerLook(command: string, verdict: Verdict): string {
  return `${command} ${verdict === "determinism" ? "--check-determinism" : "--shrink"}`;
}
