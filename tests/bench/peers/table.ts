// The table of the benchmark: Ovid's figures beside those of peers, and their ratios within each round.

import { type Spread, spreadOf } from "../../../master/bench/contest.ts";

export interface Row {
  readonly name: string;
  readonly title: string;
  /** A name by which `--only` chooses this row together with others. */
  readonly job?: string;
  readonly unit: string;
  /** Whether more is better, as for a rate; otherwise less is, as for a time. */
  readonly more: boolean;
  /** The target for Ovid's own figure in every round, where no peer has one. */
  readonly wanted?: number;
  /** Whether it is measured only on request. */
  readonly isExtra?: boolean;
}

/** The figures of a peer by round. */
export interface Beside {
  readonly name: string;
  /** The target for the ratio of Ovid's figure to the peer's: a minimum, or a maximum if less is better. */
  readonly wanted?: number | undefined;
  readonly figures: readonly number[];
}

/** The figures of a contender by round, and their spread. */
type Summary = Spread & { readonly rounds: readonly number[] };
const summaryOf = (rounds: readonly number[]): Summary => ({ ...spreadOf(rounds), rounds });

/** A line of the table: Ovid's figures, and their ratio to those of a peer. */
export interface Result {
  readonly row: string;
  readonly unit: string;
  readonly ovid: Summary;
  readonly peer?: { readonly name: string } & Summary;
  /** Ovid's figure divided by the peer's, within rounds. */
  readonly ratio?: Spread;
  readonly wanted?: number;
  readonly verdict?: "met" | "missed";
}

export function resultsOf(row: Row, ours: readonly number[], peers: readonly Beside[]): Result[] {
  const result = { row: row.name, unit: row.unit, ovid: summaryOf(ours) };
  const judge = (found: number, wanted: number | undefined) =>
    wanted === undefined ? {} : {
      wanted,
      verdict: (row.more ? found >= wanted : found <= wanted) ? "met" : "missed",
    } as const;
  const own = { ...result, ...judge((row.more ? Math.min : Math.max)(...ours), row.wanted) };
  const beside = peers.map(({ name, wanted, figures: theirs }) => {
    const ratio = spreadOf(ours.map((figure, round) => figure / (theirs[round] ?? 0)));
    return {
      ...result,
      peer: { name, ...summaryOf(theirs) },
      ratio,
      ...judge(ratio.median, wanted),
    };
  });
  return beside.length === 0 || row.wanted !== undefined ? [own, ...beside] : beside;
}

const figure = (value: number) =>
  value >= 1000 ? Math.round(value).toLocaleString("en") : value.toPrecision(3);
const spread = ({ median, lowerQuartile, upperQuartile }: Spread) =>
  `${figure(median)} (${figure(lowerQuartile)} to ${figure(upperQuartile)})`;

function line(cells: readonly string[]): string {
  const widths = [18, 10, 30, 48, 26, 10];
  return cells.map((cell, index) => `${cell} `.padEnd(widths[index] ?? 0)).join("").trimEnd();
}

export const heading = line(["row", "unit", "Ovid", "beside", "ratio", "wanted"]);

export function show({ row, unit, ovid, peer, ratio, wanted, verdict }: Result, more: boolean) {
  return line([
    row,
    unit,
    spread(ovid),
    peer === undefined ? "" : `${peer.name} ${spread(peer)}`,
    ratio === undefined ? "" : spread(ratio),
    wanted === undefined ? "" : `${more ? ">=" : "<="} ${wanted}`,
    verdict ?? "",
  ]);
}
