// Ovid beside etcd, Redis and Erlang: the same work in turns on the same machine, so that other load slows all of them
// alike. What counts is the ratio within a round.

import { parseArgs } from "@std/cli/parse-args";
import { fromFileUrl, join, resolve } from "@std/path";
import { type Contender, type Spread, spreadOf } from "../../bench/contest.ts";
import type { Self } from "../../bench/process.ts";
import { type Comparison, comparisons, type Peer } from "./peers/works.ts";

const help = `deno run -A tests/bench/peers.ts [FLAGS]

Compare dist/ovid, which deno task compile makes, with etcd, Redis and Erlang on this machine.
Data are in temporary files; TMPDIR=/dev/shm keeps them in memory, where a sync costs nothing.

Flags:
  --only NAME    Measure one row of the table
  --rounds N     How often each contender is measured (default 5)
  --ovid PATH    Measure another build of Ovid as well, such as yesterday's
  --json         Print each result as a line of JSON
  --help         Show this

Rows:
${comparisons.map(({ name, title }) => `  ${name.padEnd(13)}  ${title}`).join("\n")}

Examples:
  deno run -A tests/bench/peers.ts --only put-64
      Puts of 64 clients on three boxes, beside three members of etcd
  deno run -A tests/bench/peers.ts --only idle --ovid /tmp/yesterday/ovid
      Whether idle boxes have become cheaper

Exit codes: 0 every ratio is as wanted, 1 one is missed, 2 wrong usage.`;

/** Parses the flags into the rows to measure, and how; a string is a mistake in the flags. */
function readFlags(args: readonly string[]) {
  const unknown: string[] = [];
  const { help, only, rounds = "", ovid, json } = parseArgs(args, {
    boolean: ["help", "json"],
    string: ["only", "rounds", "ovid"],
    default: { rounds: "5" },
    unknown: (arg) => void unknown.push(arg),
  });
  if (unknown[0] !== undefined) return `Unknown argument ${unknown[0]}`;
  if (!/^[1-9]\d{0,2}$/.test(rounds)) return `--rounds is ${rounds}, expected 1 to 999`;
  const rows = comparisons.filter(({ name }) => only === undefined || name === only);
  if (rows.length === 0) {
    return `--only is ${only}, expected one of ${comparisons.map(({ name }) => name).join(", ")}`;
  }
  if (ovid !== undefined && !isFile(ovid)) return `--ovid is ${ovid}, expected an executable`;
  return { help, rows, rounds: Number(rounds), ovid, json };
}

function isFile(path: string): boolean {
  try {
    return Deno.statSync(path).isFile;
  } catch {
    return false;
  }
}

const isInstalled = (program: string) =>
  (Deno.env.get("PATH") ?? "").split(":").some((folder) => isFile(join(folder, program)));

/** Measures all contenders in turn; returns the figures of each, by round. */
async function compete(starts: readonly (() => Promise<Contender>)[], rounds: number) {
  await using stack = new AsyncDisposableStack();
  const sides: { readonly contender: Contender; readonly figures: number[] }[] = [];
  for (const start of starts) sides.push({ contender: stack.use(await start()), figures: [] });
  // The first measurement of each is a warm-up.
  for (const { contender } of sides) await contender.measure();
  for (let count = 0; count < rounds; count++) {
    // Reverse the order every second round, so that none always gets the better half of a busy moment.
    for (const { contender, figures } of count % 2 === 0 ? sides : sides.toReversed()) {
      figures.push(await contender.measure());
    }
  }
  return sides.map(({ figures }) => figures);
}

/** The figures of a contender by round, and their spread. */
type Summary = Spread & { readonly rounds: readonly number[] };
const summaryOf = (rounds: readonly number[]): Summary => ({ ...spreadOf(rounds), rounds });

/** A line of the table: Ovid's figures, and their ratio to those of a peer. */
interface Result {
  readonly row: string;
  readonly unit: string;
  readonly ovid: Summary;
  readonly peer?: { readonly name: string } & Summary;
  /** Ovid's figure divided by the peer's, within rounds. */
  readonly ratio?: Spread;
  readonly wanted?: number;
  readonly verdict?: "met" | "missed";
}

async function measure(row: Comparison, peers: readonly Peer[], rounds: number): Promise<Result[]> {
  const starts = [row.ovid, ...peers.map(({ start }) => start)]
    .map((start) => () => start(selfOf(built)));
  const [ours = [], ...others] = await compete(starts, rounds);
  const result = { row: row.name, unit: row.unit, ovid: summaryOf(ours) };
  const judge = (found: number, wanted: number | undefined) =>
    wanted === undefined ? {} : {
      wanted,
      verdict: (row.more ? found >= wanted : found <= wanted) ? "met" : "missed",
    } as const;
  const own = { ...result, ...judge((row.more ? Math.min : Math.max)(...ours), row.wanted) };
  const beside = peers.map(({ name, wanted }, index) => {
    const theirs = others[index] ?? [];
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
  const widths = [14, 10, 30, 44, 26, 10];
  return cells.map((cell, index) => cell.padEnd(widths[index] ?? 0)).join("").trimEnd();
}

function show({ row, unit, ovid, peer, ratio, wanted, verdict }: Result, more: boolean) {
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

const built = fromFileUrl(new URL("../../dist/ovid", import.meta.url));
const selfOf = (command: string): Self => (args) => ({ command, args });

async function main(): Promise<number> {
  const flags = readFlags(Deno.args);
  if (typeof flags === "string") {
    console.error(`${flags}; --help shows what there is`);
    return 2;
  }
  if (flags.help) {
    console.log(help);
    return 0;
  }
  if (!isFile(built)) {
    console.error("Cannot find dist/ovid: make it with deno task compile");
    return 2;
  }
  const { rows, rounds, ovid, json } = flags;
  const missing = new Map<string, string>();
  let code = 0;
  if (!json) console.log(line(["row", "unit", "Ovid", "beside", "ratio", "wanted"]));
  for (const row of rows) {
    const peers = row.peers.filter(({ name, program, package: of = "" }) => {
      const found = program === undefined || isInstalled(program);
      if (!found) missing.set(name, of);
      return found;
    });
    if (ovid !== undefined) {
      peers.push({ name: ovid, start: () => row.ovid(selfOf(resolve(ovid))) });
    }
    try {
      for (const result of await measure(row, peers, rounds)) {
        if (result.verdict === "missed") code = 1;
        console.log(json ? JSON.stringify(result) : show(result, row.more));
      }
    } catch (error) {
      console.error(`Cannot measure ${row.name}:`, error);
      code = 1;
    }
  }
  for (const [name, of] of missing) {
    console.error(`${name} is not installed; on Debian: apt-get install ${of}`);
  }
  return code;
}

Deno.exit(await main());
