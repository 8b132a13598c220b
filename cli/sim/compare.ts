// `ovid sim compare`: a table of what protocols cost, with the same clients and the same faults.

import { seedAfter } from "../../core/random.ts";
import { comparedScenario, type CriticalPath, stepsOf } from "../../sim/scenarios/group/compare.ts";
import { comparable } from "../../sim/scenarios/registry.ts";
import { measure, type Measured } from "../../sim/search/measure.ts";
import { type Changes, makePlan } from "../../sim/search/plan.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import {
  drawSeed,
  exitCodes,
  type ParsedArguments,
  readSeed,
  UsageError,
} from "../shell/command.ts";
import { findScenario, findVariant, readChanges, requirePlan } from "./call.ts";
import { ProgressLine } from "../shell/progress.ts";
import { print } from "../shell/output.ts";
import { slashed } from "../../box/system.ts";

interface Compared {
  readonly name: string;
  readonly scenario: Scenario;
  /** The message delays and syncs of one operation. Only replicas have them, and grids do not. */
  readonly steps?: CriticalPath;
}

type Column = Measured & Partial<CriticalPath>;

type Row = [what: string, cell: (column: Column) => string | number | undefined];

/** Removes the leading folders that all paths share. */
function withoutSharedFolders(paths: readonly string[]): string[] {
  let parts = paths.map((path) => slashed(path).split("/"));
  while (parts.every((each) => each.length > 1 && each[0] === parts[0]?.[0])) {
    parts = parts.map((each) => each.slice(1));
  }
  return parts.map((each) => each.join("/"));
}

export async function runComparison(call: ParsedArguments): Promise<number> {
  const [, ...names] = call.operands;
  if (names.length === 0) {
    throw new UsageError("There is nothing to compare. Name some protocols or grid files");
  }
  const text = call.value("seed");
  const first = text === undefined ? drawSeed() : readSeed(text);
  const runs = call.integer("runs", 1, 1_000_000) ?? 1;
  const changes = readChanges(call);
  const compared: Compared[] = [];
  for (const name of names) compared.push(await findCompared(name, call));
  requireAlike(compared);
  for (const { scenario } of compared) requirePlan(scenario, first, changes);
  const progress = new ProgressLine();
  const columns = compared.map(({ name, scenario, steps }): Column => {
    const seeds = Iterator.from(Array(runs).keys()).map((index) => {
      progress.show(() => `${name}: ${index} of ${runs} seeds`);
      return seedAfter(first, index);
    });
    return { ...measure(scenario, seeds, changes), ...steps };
  });
  progress.end();
  const sameFaults = new Set(compared.map((each) => faultsOf(each, first, changes))).size === 1;
  if (call.has("json")) {
    print(
      JSON.stringify({ seed: String(first), runs, protocols: names, sameFaults, columns }),
    );
  } else {
    print(runs === 1 ? `seed ${first}` : `seed ${first} and up, ${runs} runs`);
    for (const line of tableOf(withoutSharedFolders(names), columns)) print(line);
    if (!sameFaults) {
      print(
        "\nThe faults differ, because the boxes, sizes or spared faults of these grids do",
      );
    }
  }
  return columns.every(({ verdict }) => verdict === "fine") ? exitCodes.fine : exitCodes.failure;
}

async function findCompared(name: string, call: ParsedArguments): Promise<Compared> {
  const replica = comparable.get(name) ?? await findVariant(name);
  if (replica === undefined) return { name, scenario: await findScenario(name, call) };
  return { name, scenario: comparedScenario(name, replica), steps: stepsOf(replica) };
}

/** Refuses to compare a replica with a grid or scenario, since their clients differ. */
function requireAlike(compared: readonly Compared[]): void {
  const replica = compared.find(({ steps }) => steps !== undefined);
  const other = compared.find(({ steps }) => steps === undefined);
  if (replica === undefined || other === undefined) return;
  throw new UsageError(
    `Cannot compare ${replica.name} with ${other.name}: they have different clients, expected ` +
      `only replicas (${[...comparable.keys()].join(", ")}, or variants), or only grid files`,
  );
}

function faultsOf({ scenario }: Compared, seed: bigint, changes: Changes): string {
  const { sizes, profile, schedule } = makePlan(scenario, seed, changes);
  return JSON.stringify([sizes, profile, schedule]);
}

function tableOf(names: readonly string[], columns: readonly Column[]): string[] {
  const keysOf = (part: (column: Column) => object) =>
    [...new Set(columns.flatMap((column) => Object.keys(part(column))))].sort();
  const types = keysOf((column) => column.types);
  const kinds = keysOf((column) => column.kinds);
  const ms = (value = NaN) =>
    Number.isNaN(value) ? "-" : `${value < 100 ? value.toFixed(1) : Math.round(value)} ms`;
  const rows: Row[] = [
    ["verdict", ({ verdict }) => verdict],
    ["seeds that failed", ({ failed }) => failed.length],
    ["operations answered", ({ waits }) => waits.answered],
    ["operations without an answer", ({ unanswered }) => unanswered],
    ["messages", ({ messages }) => messages],
    ...types.map((type): Row => [`  ${type}`, (column) => column.types[type] ?? 0]),
    ["message delays of an operation, all being well", ({ delays }) => delays],
    ["syncs in its way", ({ syncs }) => syncs],
    ["time to an answer, median", ({ waits }) => ms(waits.medianMs)],
    ...kinds.map((kind): Row => [`  ${kind}`, (column) => ms(column.kinds[kind]?.medianMs)]),
    ["time to an answer, 99 % are below", ({ waits }) => ms(waits.slowMs)],
    ...kinds.map((kind): Row => [`  ${kind}`, (column) => ms(column.kinds[kind]?.slowMs)]),
    ["longest time without service", ({ longestMs }) => `${longestMs} ms`],
    ["such times above 100 ms, together", ({ withoutMs }) => `${withoutMs} ms`],
  ];
  const width = Math.max(12, ...names.map(({ length }) => length + 2));
  const lines = rows.map(([what, cell]) => [what, ...columns.map((each) => cell(each))]);
  return [["", ...names], ...lines.filter((cells) => !cells.includes(undefined))].map((
    [what = "", ...cells],
  ) => `  ${String(what).padEnd(48)}${cells.map((cell) => `${cell}`.padStart(width)).join("")}`);
}
