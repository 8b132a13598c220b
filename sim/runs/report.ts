// What `ovid sim` and `simulate` say: failures with the commands that reproduce them, and the summary of a batch.

import { type Changes, makePlan } from "./plan.ts";
import { closerLook, repeatCommand } from "./repeat_command.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { formatCount, plural } from "../../core/config/wording.ts";
import { formatUpgrade } from "../faults/rollout.ts";
import { formatStep } from "../faults/schedule.ts";
import type { Result } from "./run.ts";
import type { Scenario } from "./scenario.ts";
import type { Summary } from "./summary.ts";

/** A scenario, and how the command that repeats a run names it. */
export interface Named {
  readonly scenario: Scenario;
  readonly name: string;
  /** The old grid of a rehearsal. */
  readonly from?: string | undefined;
}

/** The options that the scenario derived from the seed. */
export function formatOptions(scenario: Scenario, seed: bigint, changes: Changes): string {
  const { sizes, weather, schedule, upgrades, safetyMs } = makePlan(scenario, seed, changes);
  const { network: { latency, loss, duplicate, reorder }, disk, driftPpm } = weather;
  const rest = latency?.heavyTail ? ", heavy-tailed" : "";
  const lines = [
    `sizes    ${Object.entries(sizes).map(([name, size]) => `${name}=${size}`).join(" ")}`,
    `faults   ${weather.faults.join(", ") || "none"}`,
    `network  ${latency?.minUs} to ${latency?.maxUs} us${rest}; ` +
    `loss ${loss}, duplicate ${duplicate}, reorder ${reorder}`,
    `disk     sync ${disk.sync?.minUs} to ${disk.sync?.maxUs} us, ` +
    `torn tails ${disk.tornTails ? "yes" : "no"}, compaction at ${disk.compactBytes} bytes`,
    `clocks   within ${driftPpm} ppm`,
    `steps    ${schedule.length} up to ${safetyMs} ms`,
    ...schedule.map((step) => `  ${formatStep(step)}`),
    ...upgrades.length === 0
      ? []
      : [`upgrades ${upgrades.length}, each once the box before is back`],
    ...upgrades.map((step) => `  ${formatUpgrade(step)}`),
  ];
  return lines.join("\n");
}

/** The result of a run as a heading. */
export const describeVerdict = {
  fine: "fine",
  safety: "SAFETY: something happened that must never happen",
  liveness: "LIVENESS: something that must happen did not",
  unknown: "UNKNOWN: the history is too hard to judge",
  determinism: "NOT DETERMINISTIC: this seed does not always give the same run",
} as const;

/** A failure in one line, and the command that reproduces it. */
export function formatHeadline(
  { name, from }: Omit<Named, "scenario">,
  { seed, verdict, failure }: Result,
  changes: Changes,
): string {
  return `${verdict}: ${failure?.split("\n", 1)[0]}\n  ${repeatCommand(name, seed, changes, from)}`;
}

/** The faults that struck, and how to leave one out. */
function sparing({ counters }: Result): string[] {
  const marks = Object.keys(counters);
  const struck = faultNames.filter((kind) =>
    marks.some((mark) =>
      mark === `fault.${kind}` || (kind === "loss" && /^mail\.lost\./.test(mark))
    )
  );
  if (struck.length === 0) return [];
  const spares = `"simulation": {"faults": {"spares": ["${struck[0]}"]}}`;
  return [`  It had these faults: ${struck.join(", ")}. To leave out one: ${spares}`];
}

export function formatFailure(
  { scenario, name, from }: Named,
  result: Result,
  changes: Changes,
  isShrunk = false,
): string {
  const { seed, verdict, failure = "", story = [], storyTitle, virtualMs, events } = result;
  const command = repeatCommand(name, seed, changes, from);
  // The long list of faults comes first, so that a terminal shows the rest.
  return [
    `seed     ${seed}, after ${virtualMs} virtual ms and ${plural(events, "event")}`,
    formatOptions(scenario, BigInt(seed), changes),
    "",
    `${describeVerdict[verdict]}`,
    `  ${failure.replaceAll("\n", "\n  ")}`,
    ...verdict === "liveness" && name.endsWith(".json") ? sparing(result) : [],
    "",
    `${storyTitle ?? `The last ${plural(story.length, "event")}`}:`,
    ...story,
    "",
    "Again with:",
    `  ${command}`,
    ...isShrunk ? [] : [`  ${closerLook(command, verdict)}`],
  ].join("\n");
}

/** The result of a single run without a failure. */
export function formatRun(result: Result): string {
  return [
    `fine: ${
      plural(result.events, "event")
    } in ${result.virtualMs} virtual ms, hash ${result.hash}`,
    ...Object.entries(result.counters).map(([mark, count]) => `  ${mark.padEnd(32)} ${count}`),
  ].join("\n");
}

/** The marks that a batch should have reached. */
export function formatMissed(marks: readonly string[]): string {
  return `never reached: ${marks.join(", ")}`;
}

/** The runs of a batch whose histories were too hard to judge, with the commands that repeat the first ones. */
export function formatUnjudged(runs: number, commands: readonly string[]): string {
  const more = runs - commands.length;
  return [
    `${plural(runs, "run")} with a history that is too hard to judge; the answers may be wrong:`,
    ...commands.map((command) => `  ${command}`),
    ...more > 0 ? [`  and ${more} more`] : [],
  ].join("\n");
}

/** @param moments How many different ones a guided search has reached. */
export function formatSummary(summary: Summary, seconds: number, moments?: number): string {
  const { runs, events, virtualMs, verdicts, tallies, unreached, missed } = summary;
  const lines = [
    `${plural(runs, moments === undefined ? "seed" : "run")} in ${seconds.toFixed(1)} s: ${
      formatCount(events)
    } events, ` +
    `${formatCount(events / seconds)} a second; ${
      (virtualMs / 3_600_000).toFixed(2)
    } virtual hours`,
    `  fine ${verdicts.fine}, safety ${verdicts.safety}, liveness ${verdicts.liveness}` +
    (verdicts.unknown > 0 ? `, unknown ${verdicts.unknown}` : "") +
    (verdicts.determinism > 0 ? `, not deterministic ${verdicts.determinism}` : "") +
    (moments === undefined ? `; hash ${summary.hash}` : `; ${moments} different moments`),
    "",
    `  ${"reached".padEnd(36)} ${"times".padStart(10)} ${"in runs".padStart(10)}`,
    ...[...tallies].map(([mark, { count, runs }]) =>
      `  ${mark.padEnd(36)} ${String(count).padStart(10)} ${String(runs).padStart(10)}`
    ),
  ];
  const rare = unreached.filter(({ runsMin }) => runs < runsMin)
    .map(({ mark, runsMin }) => `${mark} (in ${runsMin} seeds)`);
  if (missed.length > 0) lines.push("", `  ${formatMissed(missed)}`);
  if (rare.length > 0) lines.push("", `  to be reached by larger batches: ${rare.join(", ")}`);
  return lines.join("\n");
}
