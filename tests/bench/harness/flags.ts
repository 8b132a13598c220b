// The flags that all benchmarks share, and their help.

import { resolve } from "@std/path";
import { UsageError } from "../../../cli/shell/command.ts";
import { messageOf } from "../../../core/error.ts";
import { readArguments } from "../../../tools/arguments.ts";
import type { BenchContender, Benchmark, BenchRow, Settings } from "./benchmark.ts";

const flagHelp = {
  "--only NAMES": "Measure these contenders, separated by commas (default: all that are installed)",
  "--rows REGEX": "Measure the rows whose names match (default: all)",
  "--ovid PATHS": "Run these executables in turn, separated by commas (default dist/ovid)",
  "--rounds N": "Give each contender N turns, and show the medians",
  "--ms N": "Measure each load for N ms, in place of its own duration",
  "--size N": "Create N entities first, in a benchmark that has any (default 100000)",
  "--entry JSON": `Add fields to the agent's entry in the grid, such as '{"cacheMb":8}'`,
  "--seed N": "Draw faults and entities from this seed (default 1)",
  "--packages DIR": "Find the peers' npm packages below this folder (default dist/peers)",
  "--data DIR": "Keep the servers' data on the disk of this folder (default /var/tmp)",
  "--keep": "Keep the data and the logs afterwards",
};

export interface BenchFlags {
  /** Undefined without `--only`. */
  readonly only: readonly BenchContender[] | undefined;
  readonly rows: readonly BenchRow[];
  /** The paths of Ovid's executables. */
  readonly builds: readonly string[];
  readonly rounds: number;
  readonly data: string;
  readonly keepsData: boolean;
  readonly settings: Settings;
}

/** @throws {UsageError} that names the wrong flag. */
export function parseFlags(benchmark: Benchmark, args: readonly string[]): BenchFlags {
  const call = readArguments(Object.keys(flagHelp).map((flag) => `[${flag}]`).join(" "), args);
  const parse = <Value>(flag: string, parseText: (text: string) => Value): Value | undefined => {
    const text = call.value(flag);
    try {
      return text === undefined ? undefined : parseText(text);
    } catch (error) {
      throw new UsageError(`Cannot use --${flag} ${JSON.stringify(text)}: ${messageOf(error)}`);
    }
  };
  return {
    only: parse("only", (names) => names.split(",").map((name) => contenderOf(benchmark, name))),
    rows: parse("rows", (pattern) => rowsMatching(benchmark, pattern)) ?? benchmark.rows,
    builds: (call.value("ovid") ?? "dist/ovid").split(","),
    rounds: call.integer("rounds", 1, 1000) ?? benchmark.rounds,
    data: resolve(call.value("data") ?? "/var/tmp"),
    keepsData: call.has("keep"),
    settings: {
      ms: call.integer("ms", 1, 3_600_000),
      size: call.integer("size", 1, 100_000_000) ?? 100_000,
      seed: call.integer("seed", 0, Number.MAX_SAFE_INTEGER) ?? 1,
      entry: parse("entry", parseEntry) ?? {},
      packages: resolve(call.value("packages") ?? "dist/peers"),
    },
  };
}

function contenderOf({ contenders }: Benchmark, name: string): BenchContender {
  const contender = contenders.find((each) => each.name === name);
  if (contender !== undefined) return contender;
  throw new Error(`expected some of ${contenders.map((each) => each.name).join(",")}`);
}

function rowsMatching({ rows }: Benchmark, pattern: string): BenchRow[] {
  const chosen = rows.filter(({ name }) => new RegExp(pattern).test(name));
  if (chosen.length > 0) return chosen;
  throw new Error("it matches no row; --help lists their names");
}

function parseEntry(text: string): object {
  const entry: unknown = JSON.parse(text);
  if (typeof entry === "object" && entry !== null && !Array.isArray(entry)) return entry;
  throw new Error("expected a JSON object");
}

function section(heading: string, lines: readonly (readonly [string, string])[]): string {
  const width = Math.max(...lines.map(([name]) => name.length));
  return [`${heading}:`, ...lines.map(([name, text]) => `  ${name.padEnd(width)}  ${text}`)]
    .join("\n");
}

export function helpOfAll(benchmarks: ReadonlyMap<string, Benchmark>): string {
  return [
    "deno task bench NAME [FLAGS]",
    "Measure Ovid beside its peers on this Linux machine, and print Markdown tables.\n" +
    "deno task bench NAME --help lists the contenders, the rows and the flags.",
    section("Benchmarks", Array.from(benchmarks, ([name, { summary }]) => [name, summary])),
  ].join("\n\n");
}

export function helpOf(name: string, benchmark: Benchmark): string {
  const { summary, details, rounds, contenders, rows } = benchmark;
  return [
    `deno task bench ${name} [FLAGS]`,
    `${summary}.`,
    ...details === undefined ? [] : [details],
    section("Contenders", contenders.map(({ name, title }) => [name, title])),
    section("Rows", rows.map(({ name, title }) => [name, title])),
    section(
      "Flags",
      Object.entries({
        ...flagHelp,
        "--rounds N": `${flagHelp["--rounds N"]} (default ${rounds})`,
      }),
    ),
    "Every executable is called through the client of this clone. Times are not judged.\n" +
    "Exit codes: 0 fine, 1 a call failed or an answer was wrong, 2 wrong usage.",
  ].join("\n\n");
}
