// The results as text: a line of progress with all figures of a trial, and the table for the manual.

import { plural } from "../../../core/text/wording.ts";
import { markdownTable } from "../orders/tables.ts";
import type { Fault } from "./faults.ts";
import type { Outcome } from "./trial.ts";

export const protocolTitles = { vr: "Viewstamped Replication", paxos: "Multi-Paxos" } as const;

export type Consensus = keyof typeof protocolTitles;

export interface Result extends Outcome {
  readonly fault: Pick<Fault, "title">;
  readonly consensus: Consensus;
}

const milliseconds = (ms: number): string => `${Math.round(ms)} ms`;
const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;

/** For example, "2 lost, 1 stale". */
function tally(words: readonly string[]): string {
  const groups = Map.groupBy(words, (word) => word);
  return Array.from(groups, ([word, same]) => `${same.length} ${word}`).join(", ");
}

function remarksOf({ slowCall, errors, violations }: Outcome): string[] {
  return [
    ...violations.length > 0 ? [`FAILED: ${tally(violations)}`] : [],
    ...slowCall ? [`its own call: ${slowCall.outcome} after ${seconds(slowCall.ms)}`] : [],
    ...errors.length > 0 ? [`errors: ${tally(errors)}`] : [],
  ];
}

export function formatProgress(outcome: Outcome, loadAverage: number): string {
  const { writeMs, readMs, writeShare, elections, answers, slowCall, violations } = outcome;
  const figures = [
    `write ${milliseconds(writeMs)}`,
    `read ${milliseconds(readMs)}`,
    `rate ${writeShare.toFixed(2)}`,
    plural(elections, "election"),
    plural(answers, "call"),
    ...slowCall ? [plural(slowCall.runs, "run")] : [],
    `load ${loadAverage.toFixed(1)}`,
  ];
  const verdict = violations.length === 0 ? ["ok"] : [];
  return [...verdict, ...remarksOf(outcome), figures.join(", ")].join("; ");
}

/** A row for each fault, and a column for each protocol, with the longest call. */
export function formatTable(results: readonly Result[]): string {
  const protocols = [...new Set(results.map(({ consensus }) => consensus))];
  const rows = Array.from(Map.groupBy(results, ({ fault }) => fault.title), ([title, own]) => [
    title,
    ...protocols.map((protocol) => formatCell(own.find(({ consensus }) => consensus === protocol))),
  ]);
  return markdownTable(["fault", ...protocols.map((protocol) => protocolTitles[protocol])], rows);
}

function formatCell(outcome: Outcome | undefined): string {
  if (outcome === undefined) return "";
  const longest = seconds(Math.max(outcome.writeMs, outcome.readMs));
  const remarks = remarksOf(outcome).join("; ");
  return remarks === "" ? longest : `${longest} (${remarks})`;
}
