// Builds the command line that repeats a run. `ovid sim` shows it, as do pages and programs that
// run simulations.

import { faultNames } from "../../core/config/fault_kinds.ts";
import { shellWord } from "../../core/text/wording.ts";
import { formatScript } from "../faults/script.ts";
import type { Changes } from "../search/plan.ts";
import type { RunVerdict } from "../search/run.ts";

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

/** The running grid that another one is applied to, in the rehearsal of a change. */
export interface ChangeBaseline {
  readonly to: string;
  readonly lost: readonly string[];
  readonly isIdle: boolean;
}

/** The grid that an upgrade begins with. */
export interface UpgradeBaseline {
  readonly from: string;
}

/** What a rehearsal begins with: the old grid of an upgrade, or that of a change. */
export type RehearsalBaseline = UpgradeBaseline | ChangeBaseline;

/** The arguments of `ovid sim` that name the origin of a rehearsal. */
export function originArguments(from: RehearsalBaseline | undefined): string[] {
  if (from === undefined) return [];
  if ("from" in from) return ["--from", from.from];
  const { to, lost, isIdle } = from;
  const flags = [...lost.length > 0 ? ["--lost", lost.join(",")] : [], ...isIdle ? ["--idle"] : []];
  return ["--apply-to", to, ...flags];
}

export function repeatCommand(
  name: string,
  seed: string,
  changes: Changes,
  from?: RehearsalBaseline,
): string {
  const old = originArguments(from).map(shellWord);
  return ["ovid", "sim", shellWord(name), seed, ...old, ...formatChanges(changes)].join(" ");
}

/**
 * The command that says more about a failure than `command` does. A run that is not deterministic
 * cannot be shrunk.
 */
export function diagnosisCommand(command: string, verdict: RunVerdict): string {
  return `${command} ${verdict === "determinism" ? "--check-determinism" : "--shrink"}`;
}
