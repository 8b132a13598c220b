// The reports of `ovid sim` and `simulate`: failures with the commands that reproduce them, and the
// summary of a batch.

import { type Changes, makePlan } from "../search/plan.ts";
import type { WorldEvent } from "../world/event.ts";
import { applyNote, enteredNote } from "../world/service_words.ts";
import { formatDate } from "../world/start_date.ts";
import { diagnosisCommand, type RehearsalBaseline, repeatCommand } from "./repeat_command.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { formatCount, inColumns, plural } from "../../core/text/wording.ts";
import { printable } from "../../core/text/escape.ts";
import { formatUpgrade } from "../faults/rollout.ts";
import { formatStep } from "../faults/step_words.ts";
import { nameCut, shortenerOf, type Truncation } from "./narrative/abbreviations.ts";
import type { NarratedEntity, ToldLine } from "./narrative/entry.ts";
import { withoutInternals } from "./narrative/workflow_ends.ts";
import { ownEventsOf } from "./own_story.ts";
import { type ServiceStory, serviceStoryOf } from "./service_story.ts";
import { lastLines } from "./event_lines.ts";
import { protocolStoryOf } from "./protocol_story.ts";
import { stateLines } from "./state_lines.ts";
import type { Result } from "../search/run.ts";
import type { Scenario } from "../search/scenario.ts";
import { describeSeverity } from "./severity.ts";
import type { Summary } from "./summary.ts";

/** A scenario, and how the command that repeats a run names it. */
export interface NamedScenario {
  readonly scenario: Scenario;
  readonly name: string;
  /** The old grid of a rehearsal. */
  readonly from?: RehearsalBaseline | undefined;
  /** Whether stories show the parts of agents with `boxes`; default false. */
  readonly showsParts?: boolean;
}

/** How many states a failure shows, and how long the line of each may be. */
const statesMax = 12;
const stateCut: Truncation = { lengthMax: 300, start: 170, end: 120, gap: " … " };

/**
 * The target size of a service's failure report. `otherLines` are blank, or say how to repeat the
 * run.
 */
const serviceReport = { lines: 30, otherLines: 5, storyLinesMin: 12, statesMax: 4 };

/** The width of a line in a summary, less its indentation. */
const columns = 98;

/** How many fault steps a failure lists. A run that is not shrunk may have hundreds. */
const stepsMax = 30;

/** The options that the scenario derived from the seed. */
function formatOptions(
  { scenario, showsParts }: NamedScenario,
  seed: bigint,
  changes: Changes,
): string {
  const { sizes, profile, schedule, upgrades, safetyMs } = makePlan(scenario, seed, changes);
  const { network: { latency, loss, duplicate, reorder, topology }, disk, driftPpm } = profile;
  const listed = showsParts || schedule.length <= stepsMax
    ? schedule
    : schedule.filter(({ act }) => act.kind !== "churn").slice(0, stepsMax);
  const unlisted = schedule.length - listed.length;
  const rest = latency?.heavyTail ? ", heavy-tailed" : "";
  const lines = [
    `sizes    ${Object.entries(sizes).map(([name, size]) => `${name}=${size}`).join(" ")}`,
    `faults   ${profile.faults.join(", ") || "none"}`,
    `network  ${latency?.minUs} to ${latency?.maxUs} us${rest}; ` +
    `loss ${loss}, duplicate ${duplicate}, reorder ${reorder}` +
    (topology === undefined ? "" : '; on top of the grid\'s "network"'),
    `disk     sync ${disk.sync?.minUs} to ${disk.sync?.maxUs} us, ` +
    `torn tails ${disk.tornTails ? "yes" : "no"}, compaction at ${disk.compactBytes} bytes`,
    `clocks   within ${driftPpm} ppm`,
    `steps    ${schedule.length} up to ${safetyMs} ms`,
    ...listed.map((step) => `  ${formatStep(step)}`),
    ...unlisted === 0 ? [] : [`         ${unlisted} not listed; a shrunk run has fewer`],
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

/** The heading of a failure. An error in the code of an invariant is no verdict on the agents. */
export function headingOf({ verdict, finding }: Pick<Result, "verdict" | "finding">): string {
  return finding?.isCodeError
    ? "ERROR IN AN INVARIANT: its own code failed, so the run could not be judged"
    : describeVerdict[verdict];
}

/** A failure in one line, and the command that reproduces it. */
export function formatHeadline(
  { name, from }: Omit<NamedScenario, "scenario">,
  { seed, verdict, failure }: Result,
  changes: Changes,
): string {
  return `${verdict}: ${failure?.split("\n", 1)[0]}\n  ${repeatCommand(name, seed, changes, from)}`;
}

/** A hint that lists the run's faults, and says how to leave one out. */
function faultHint({ counters }: Result): string[] {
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

/** What was expected and seen, with the states. Empty for a wrong answer, whose text has both. */
function mismatchLines(result: Result, statesMax: number, service?: ServiceStory): string[] {
  const { expected, seen, call } = result;
  if (expected === undefined || call?.returnUs !== undefined) return [];
  const states = statesOf(result, service);
  const lines = service === undefined
    ? stateLines(states.slice(0, statesMax))
    : inColumns(stateRows(states, service).slice(0, statesMax));
  return [
    ...result.finding?.isCodeError ? [] : [`  expected: ${expected}`, `  seen:     ${seen}`],
    ...states.length === 0 ? [] : ["  in this state:", ...lines],
    ...states.length > statesMax ? [`    and ${states.length - statesMax} more`] : [],
  ];
}

/** When a change was applied, and when it came to each stage; nothing if the run has none. */
function tellChange(events: readonly WorldEvent[] = []): string[] {
  const steps = events.filter((event) =>
    event.kind === "note" && [applyNote, enteredNote].includes(event.note.event)
  );
  return steps.length === 0 ? [] : ["How the change went:", ...lastLines(steps, Infinity), ""];
}

/**
 * @param own The events of the user's own agents, if the grid has agents with `boxes` or changes.
 */
function tellEvents(result: Result, own: readonly WorldEvent[] | undefined): string[] {
  if (own !== undefined) return ["What happened last:", ...lastLines(own, serviceReport.lines)];
  const { story = [], storyTitle = `The last ${plural(story.length, "event")}` } = result;
  return [`${storyTitle}:`, ...story];
}

/** The story of a failure, which begins with its title, and the lines above it. */
export interface ToldFailure {
  readonly head: readonly string[];
  readonly story: readonly ToldLine[];
}

export interface FailureOptions {
  readonly isShrunk?: boolean;
  /** The result of {@linkcode tellFailure}, if the caller has it; by default it is computed. */
  readonly told?: ToldFailure;
  /** The function call that reproduces the failure, if no command does. */
  readonly call?: string | undefined;
}

/** Formats a failure, its story and the command that reproduces it. This may repeat the run. */
export function formatFailure(
  named: NamedScenario,
  result: Result,
  changes: Changes,
  { isShrunk, call, told = tellFailure(named, result, changes) }: FailureOptions = {},
): string {
  const command = call ?? repeatCommand(named.name, result.seed, changes, named.from);
  return [
    ...told.head,
    "",
    ...told.story.map(({ text }) => text),
    "",
    "Again with:",
    `  ${command}`,
    ...isShrunk || call !== undefined ? [] : [`  ${diagnosisCommand(command, result.verdict)}`],
  ].join("\n");
}

/**
 * The head and the story of a failure. For a grid this repeats the run, unless `showsParts` is set.
 */
export function tellFailure(
  named: NamedScenario,
  result: Result,
  changes: Changes,
): ToldFailure {
  const { scenario, name, showsParts } = named;
  const { seed, verdict, failure = "", virtualMs, events } = result;
  const what = [headingOf(result), ...failure.split("\n").map((line) => `  ${line}`)];
  if (result.dates) what.push(`  ${tellDates(result.dates)}`);
  const service = showsParts ? undefined : serviceStoryOf(scenario, result, changes);
  if (service?.standsAlone) {
    const head = [...what, ...mismatchLines(result, serviceReport.statesMax, service)];
    const room = serviceReport.lines - serviceReport.otherLines - head.length;
    return { head, story: service.tell(Math.max(serviceReport.storyLinesMin, room)) };
  }
  const own = showsParts ? undefined : ownEventsOf(scenario, result, changes);
  const protocol = showsParts || service || own
    ? undefined
    : protocolStoryOf(scenario, result, changes);
  // The long list of faults comes first, so that the rest stays visible in a terminal.
  const head = [
    `seed     ${seed}, after ${virtualMs} virtual ms and ${plural(events, "event")}`,
    formatOptions(named, BigInt(seed), changes),
    "",
    ...what,
    ...mismatchLines(result, statesMax, service),
    ...verdict === "liveness" && name.endsWith(".json") ? faultHint(result) : [],
  ];
  if (protocol) return { head: head.map(protocol.nameBoxes), story: asLines(protocol.lines) };
  const story = service?.tell(serviceReport.lines) ?? asLines(tellEvents(result, own));
  return { head, story: [...asLines(tellChange(own)), ...story] };
}

const asLines = (texts: readonly string[]): ToldLine[] => texts.map((text) => ({ text }));

/** The sentence that says on which dates a run began and failed. */
export function tellDates([began, ended]: NonNullable<Result["dates"]>): string {
  return `The run began on ${formatDate(began)}, and failed on ${formatDate(ended)}`;
}

/** The states to show, each with its name. */
function statesOf({ states = {} }: Result, service: ServiceStory | undefined): [string, unknown][] {
  const ends = new Map(Array.from(service?.runEnds ?? [], ([run, end]) => [stateNameOf(run), end]));
  return namesToShow(Object.keys(states), service?.focus ?? [])
    .map((name) => [name, withoutInternals(states[name] ?? null, ends.get(name))]);
}

/** The name and the text of each state of a service. */
function stateRows(states: readonly [string, unknown][], service: ServiceStory): string[][] {
  const names = states.map(([name]) => name);
  const texts = states.map(([, state]) => service.abbreviate(JSON.stringify(state)));
  const shortNames = names.map(shortenerOf(names, nameCut));
  return texts.map(shortenerOf(texts, stateCut))
    .map((text, index) => [`    ${printable(shortNames[index] ?? "")}`, text]);
}

const stateNameOf = ({ agent, key }: NarratedEntity): string =>
  key === undefined ? agent : `${agent} ${key}`;

/**
 * The names of the states to show: only those of the entities in focus, since the story has what
 * stand-ins did for them. Without a focus, all states, with one of each agent and stand-in first,
 * since the list may be truncated.
 */
function namesToShow(names: readonly string[], focus: readonly NarratedEntity[]): string[] {
  const own = names.filter((name) => focus.map(stateNameOf).includes(name));
  if (own.length > 0) return own;
  const byAgent = [...Map.groupBy(names, (name) => name.split(" ", 1)[0]).values()];
  return [...byAgent.flatMap((all) => all.slice(0, 1)), ...byAgent.flatMap((all) => all.slice(1))];
}

/** Whether a summary has the counters. */
export interface SummaryCountOptions {
  readonly scenario: Scenario;
  /** How to ask for the counters, such as a flag. Without it, they are shown. */
  readonly askForAll?: string | undefined;
}

/** A line of a table of counters: the name, and its figures. */
function countLine([mark, ...figures]: readonly (string | number)[]): string {
  const right = figures.map((figure) => ` ${figure}`.padStart(9)).join("");
  return `  ${mark}`.padEnd(49 - right.length) + right;
}

/**
 * The result of a single run without a failure.
 *
 * @param sentences The lines that say what ran and what was checked; default: all counts.
 */
export function formatRun(
  result: Result,
  scenario: Scenario,
  sentences?: readonly string[],
): string {
  const options = { scenario };
  const isReached = (mark: string) => mark in result.counters;
  const advice = adviceLines(scenario.advice?.(isReached));
  return [
    `fine: ${
      plural(result.events, "event")
    } in ${result.virtualMs} virtual ms, hash ${result.hash}${formatUnsent(options, isReached)}`,
    ...sentences?.map((line) => `  ${line}`.trimEnd()) ??
      Object.entries(result.counters).map(countLine),
    ...advice,
  ].join("\n");
}

/**
 * The end of a verdict's line, which lists the requests that were never sent, and so not tested.
 */
function formatUnsent(
  { scenario }: SummaryCountOptions,
  isReached: (mark: string) => boolean,
): string {
  const unsent = scenario.unsent?.(isReached) ?? [];
  return unsent.length === 0 ? "" : `; never sent: ${unsent.join(", ")}`;
}

function adviceLines(advice: readonly string[] = []): string[] {
  return advice.length === 0 ? [] : ["", ...advice.map((line) => `  ${line}`)];
}

/** The marks that a batch should have reached. */
export function formatMissed(marks: readonly string[]): string {
  return `never reached: ${marks.join(", ")}`;
}

/**
 * The runs of a batch whose histories were too hard to judge, with the commands that repeat the
 * first ones.
 */
export function formatUnjudged(runs: number, commands: readonly string[]): string {
  const more = runs - commands.length;
  return [
    `${plural(runs, "run")} with a history that is too hard to judge; the answers may be wrong:`,
    ...commands.map((command) => `  ${command}`),
    ...more > 0 ? [`  and ${more} more`] : [],
  ].join("\n");
}

/** @param moments How many distinct moments a guided search has reached. */
export function formatSummary(
  summary: Summary,
  seconds: number,
  options: SummaryCountOptions,
  moments?: number,
): string {
  const { runs, events, virtualMs, verdicts, tallies, unreached, missed } = summary;
  const severity = summary.failed > 0 ? [] : describeSeverity(tallies, runs, columns);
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
    (moments === undefined ? `; hash ${summary.hash}` : `; ${moments} different moments`) +
    (summary.failed > 0 ? "" : formatUnsent(options, summary.isReached)),
    ...severity.map((line) => `  ${line}`),
  ];
  const { askForAll } = options;
  const hint = `  to see what the runs reached, ${askForAll}`;
  // The failure is printed above, and must stay on the screen.
  if (summary.failed > 0 && askForAll !== undefined) return [...lines, hint].join("\n");
  const rare = unreached.filter(({ runsMin }) => runs < runsMin)
    .map(({ mark, runsMin }) => `${mark} (in ${runsMin} seeds)`);
  const width = askForAll === undefined ? Infinity : columns;
  const remarks = [
    ...missed.length > 0 ? ["", `  ${formatMissed(missed)}`] : [],
    ...rare.length > 0
      ? ["", `  ${listWithin("to be reached by larger batches:", rare, width)}`]
      : [],
    ...adviceLines(summary.advice),
  ];
  if (askForAll !== undefined) return [...lines, hint, ...remarks].join("\n");
  const rows = Array.from(tallies, ([mark, { count, runs }]) => [mark, count, runs]);
  const table = [["reached", "times", "in runs"], ...rows].map(countLine);
  return [...lines, "", ...table, ...remarks].join("\n");
}

/** A line with as many items as fit, and the number of the others. */
function listWithin(start: string, items: readonly string[], width: number): string {
  for (let count = items.length;; count--) {
    const more = count === items.length ? "" : ` and ${items.length - count} more`;
    const line = `${start} ${items.slice(0, count).join(", ")}${more}`;
    if (line.length <= width || count <= 1) return line;
  }
}
