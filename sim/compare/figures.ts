// The figures of a comparison. Its tables, its CSV, its JSON and its plots all come from this list.

import { percentile } from "../../core/data/percentile.ts";
import { ownValue } from "../../core/data/record.ts";
import { compareBytes } from "../../core/id.ts";
import type { RunSample } from "./sample.ts";
import type { Tally } from "./traffic.ts";

type Runs = readonly RunSample[];

export interface Figure {
  /** Its name in CSV and JSON. */
  readonly id: string;
  readonly label: string;
  /** Its heading in the table of a sweep, which has only the figures with one. */
  readonly heading?: string;
  readonly unit?: "ms" | "%";
  /** Set for a sum over the runs. A sum grows with their number, and is not plotted. */
  readonly isSum?: boolean;
  /** The kind of operation or the type of message to which it narrows the figure before it. */
  readonly part?: string;
  /** Its value in these runs together; undefined if they have no sample of it. */
  of(runs: Runs): number | undefined;
}

const sum = (values: readonly number[]): number => values.reduce((all, each) => all + each, 0);

const ratio = (part: number, whole: number): number | undefined =>
  whole > 0 ? part / whole : undefined;

/** The entry of one kind of operation, or without `kind` all entries. */
function entriesOf<T>(byKind: { readonly [kind: string]: T }, kind: string | undefined): T[] {
  if (kind === undefined) return Object.values(byKind);
  const own = ownValue(byKind, kind);
  return own === undefined ? [] : [own];
}

const latenciesOf = (runs: Runs, kind?: string): number[] =>
  runs.flatMap(({ latenciesMs }) => entriesOf(latenciesMs, kind).flat());

const namesIn = (records: readonly object[]): string[] =>
  [...new Set(records.flatMap(Object.keys))].sort(compareBytes);

type Described = Omit<Figure, "of">;

const total = (figure: Described, of: (run: RunSample) => number): Figure => ({
  ...figure,
  isSum: true,
  of: (runs) => sum(runs.map(of)),
});

/** The figures for these runs: some have a part for each kind of operation, or type of message. */
export function figuresFor(all: Runs): Figure[] {
  const kinds = namesIn(all.map(({ latenciesMs }) => latenciesMs));

  const withKinds = (
    { heading, ...figure }: Described,
    of: (runs: Runs, kind?: string) => number | undefined,
  ): Figure[] => [
    { ...figure, ...heading && { heading }, of: (runs) => of(runs) },
    ...kinds.map((part) => ({
      ...figure,
      id: `${figure.id}.${part}`,
      part,
      of: (runs: Runs) => of(runs, part),
    })),
  ];
  const perOperation = (what: keyof Tally, heading: string) =>
    withKinds(
      { id: `${what}_per_op`, label: `${what} between nodes for each operation`, heading },
      (runs, kind) =>
        ratio(
          sum(runs.flatMap((run) => entriesOf(run.kinds, kind).map((tally) => tally[what]))),
          latenciesOf(runs, kind).length,
        ),
    );
  const latency = (share: number, figure: Described) =>
    withKinds(
      { ...figure, unit: "ms" },
      (runs, kind) => percentile(latenciesOf(runs, kind), share),
    );
  const idle = (what: keyof Tally) => (runs: Runs) =>
    ratio(1000 * sum(runs.map(({ idle }) => idle[what])), sum(runs.map(({ idleMs }) => idleMs)));
  const outagesOf = (runs: Runs) => runs.flatMap(({ outagesMs }) => outagesMs);

  return [
    total({ id: "answered", label: "operations answered" }, (run) => latenciesOf([run]).length),
    total({ id: "unanswered", label: "operations without an answer" }, (run) => run.unanswered),
    ...perOperation("messages", "messages/op"),
    ...perOperation("bytes", "bytes/op"),
    {
      id: "client_messages_per_op",
      label: "messages of clients for each operation",
      of: (runs) =>
        ratio(sum(runs.map(({ ofClients }) => ofClients.messages)), latenciesOf(runs).length),
    },
    ...latency(0.5, { id: "median_ms", label: "time to an answer, median", heading: "median" }),
    ...latency(0.9, { id: "p90_ms", label: "time to an answer, 90th percentile" }),
    ...latency(0.99, { id: "p99_ms", label: "time to an answer, 99th percentile", heading: "p99" }),
    {
      id: "slowest_ms",
      label: "time to an answer, slowest",
      unit: "ms",
      of: (runs) => percentile(latenciesOf(runs), 1),
    },
    {
      id: "longest_outage_ms",
      label: "longest time without service",
      unit: "ms",
      of: (runs) => percentile(outagesOf(runs), 1),
    },
    {
      id: "outages_ms",
      label: "such times above 100 ms, together",
      unit: "ms",
      isSum: true,
      of: (runs) =>
        outagesOf(runs).length === 0 ? undefined : sum(outagesOf(runs).filter((ms) => ms > 100)),
    },
    {
      id: "converged_ms",
      label: "time until each eventually holds, median",
      heading: "converged",
      unit: "ms",
      of: (runs) => percentile(runs.flatMap(({ convergenceMs }) => convergenceMs ?? []), 0.5),
    },
    {
      id: "busiest_percent",
      label: "share of the busiest node in the messages",
      heading: "busiest",
      unit: "%",
      of(runs) {
        const shares = runs.flatMap(({ busiestShare }) => busiestShare ?? []);
        return ratio(100 * sum(shares), shares.length);
      },
    },
    ...(["messages", "bytes"] as const).map((what): Figure => ({
      id: `start_up_${what}`,
      label: `${what} of the start-up`,
      ...what === "messages" && { heading: "start-up" },
      of: (runs) => ratio(sum(runs.map(({ startUp }) => startUp[what])), runs.length),
    })),
    {
      id: "idle_messages_per_s",
      label: "idle messages in a second",
      heading: "idle/s",
      of: idle("messages"),
    },
    { id: "idle_bytes_per_s", label: "idle bytes in a second", of: idle("bytes") },
    total(
      { id: "unrecorded_messages", label: "messages of refused or unjudged requests" },
      ({ unrecorded }) => unrecorded.messages,
    ),
    total({ id: "messages", label: "messages in all" }, ({ types }) => sum(Object.values(types))),
    ...namesIn(all.map(({ types }) => types)).map((part) =>
      total(
        { id: `messages.${part}`, label: "messages in all", part },
        ({ types }) => ownValue(types, part) ?? 0,
      )
    ),
  ];
}

/** A value as a table shows it. One without samples is a dash. */
export function formatFigure({ unit, isSum }: Figure, value: number | undefined): string {
  if (value === undefined) return "-";
  const digits = value.toFixed(isSum || value >= 1000 ? 0 : 1);
  return unit === undefined ? digits : `${digits} ${unit}`;
}
