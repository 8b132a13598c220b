// Ovid beside PostgreSQL, DBOS, Restate, etcd, Redis and Erlang: the same work in turns on the same machine, so that other
// load slows all of them alike. What counts is the ratio within a round. docs/reference/performance.md describes the method.

import { parseArgs } from "@std/cli/parse-args";
import { fromFileUrl, resolve } from "@std/path";
import type { Contender } from "../../master/bench/contest.ts";
import type { Self } from "../../master/bench/process.ts";
import { messageOf } from "../../core/error.ts";
import { type CallRow, callRows, type Figure, type Times } from "./peers/calls.ts";
import { installCommands, isFile, type Needs } from "./peers/installed.ts";
import { runIsolated } from "./peers/isolation.ts";
import { jobRows } from "./peers/jobs.ts";
import type { Product } from "./peers/products.ts";
import { simulatorRows } from "./peers/simulator.ts";
import { type Beside, heading, resultsOf, type Row, show } from "./peers/table.ts";
import { Turn, writePrograms } from "./peers/turn.ts";
import { type Comparison, comparisons } from "./peers/works.ts";

const extraRows = [...comparisons, ...simulatorRows].map((row) => ({ ...row, isExtra: true }));
const allRows = [...callRows, ...jobRows, ...extraRows];

const listOf = (rows: readonly Row[]) =>
  rows.map(({ name, title }) => `  ${name.padEnd(16)}  ${title}`).join("\n");

const help = `deno run -A tests/bench/peers.ts [FLAGS]

Compare dist/ovid, which deno task compile makes, with the peers that are installed on this Linux machine.
One Node program calls each product through its own client. A round takes two to three minutes.
Data are in temporary files; TMPDIR=/dev/shm keeps them in memory, where a sync costs nothing.

Flags:
  --only NAMES    Measure these rows, separated by commas; put stands for put-1, put-64 and put-1024
  --rounds N      How often each contender is measured (default 3)
  --ms N          How long the program measures a rate, and warms up for it, in ms (default 1000)
  --tail-ms N     How long it measures p99 over p50, in ms (default 30000)
  --packages DIR  The folder whose node_modules has the peers' npm packages (default dist/peers)
  --ovid PATH     Measure another build of Ovid as well, such as yesterday's; the client stays that of this clone
  --json          Print each result as a line of JSON
  --help          Show this

Rows:
${listOf(allRows.filter(({ isExtra }) => !isExtra))}

Rows that --only must name:
${listOf(allRows.filter(({ isExtra }) => isExtra))}

Examples:
  deno run -A tests/bench/peers.ts --only orders,workflows --ms 5000
      All rows of these two jobs, beside PostgreSQL, DBOS and Restate; a round takes about a quarter of an hour
  deno run -A tests/bench/peers.ts --only update-1,day-old-1 --ms 5000
      Updates of a young store, and of one with a day's idempotency keys
  deno run -A tests/bench/peers.ts --only put-64
      Puts of Gobby with 64 concurrent calls, beside three members of etcd
  deno run -A tests/bench/peers.ts --only idle,explore --ovid /tmp/yesterday/ovid
      Whether idle boxes and ovid explore have become cheaper

Exit codes: 0 every ratio is as wanted, 1 one is missed or cannot be measured, 2 wrong usage.`;

const inClone = (path: string) => fromFileUrl(new URL(`../../${path}`, import.meta.url));
const built = inClone("dist/ovid");
const selfOf = (command: string): Self => (args) => ({ command, args });

/** Parses the flags into the rows to measure, and how; a string is a mistake in the flags. */
function readFlags(args: readonly string[]) {
  const unknown: string[] = [];
  const flags = parseArgs(args, {
    boolean: ["help", "json"],
    string: ["only", "rounds", "ms", "tail-ms", "packages", "ovid"],
    default: { "rounds": "3", "ms": "1000", "tail-ms": "30000" },
    unknown: (arg) => void unknown.push(arg),
  });
  const { help, only, ovid, json, packages = inClone("dist/peers") } = flags;
  if (unknown[0] !== undefined) return `Unknown argument ${unknown[0]}`;
  for (const name of ["rounds", "ms", "tail-ms"] as const) {
    if (!/^[1-9]\d{0,5}$/.test(flags[name] ?? "")) {
      return `--${name} is ${flags[name]}, expected 1 to 999999`;
    }
  }
  const names = only?.split(",");
  const isNamed = (row: Row, name: string) =>
    row.name === name || row.name.replace(/-\d+$/, "") === name || row.job === name;
  const stray = names?.find((name) => !allRows.some((row) => isNamed(row, name)));
  if (stray !== undefined) return `--only names ${JSON.stringify(stray)}, which is not a row`;
  if (ovid !== undefined && !isFile(ovid)) return `--ovid is ${ovid}, expected an executable`;
  return {
    ...{ help, json, ovid, rounds: Number(flags.rounds), packages: resolve(packages) },
    times: { ms: Number(flags.ms), tailMs: Number(flags["tail-ms"]) } satisfies Times,
    isChosen: (row: Row) => names?.some((name) => isNamed(row, name)) ?? !row.isExtra,
  };
}

type Flags = Exclude<ReturnType<typeof readFlags>, string>;

const reported = new Set<string>();

/** Whether a contender can run. If not, says once how to get it. */
function isThere(
  { name, needs = {} }: { name: string; needs?: Needs },
  { packages }: Flags,
): boolean {
  const commands = installCommands(needs, packages).join("; ");
  if (commands !== "" && !reported.has(commands)) {
    console.error(`${name} is left out. To measure it: ${commands}`);
  }
  reported.add(commands);
  return commands === "";
}

function print(row: Row, ours: readonly number[], peers: readonly Beside[], { json }: Flags): void {
  for (const result of resultsOf(row, ours, peers)) {
    if (result.verdict === "missed") Deno.exitCode = 1;
    console.log(json ? JSON.stringify(result) : show(result, row.more));
  }
}

function fail(what: string, error: unknown): void {
  console.error(`Cannot measure ${what}: ${messageOf(error)}`);
  Deno.exitCode = 1;
}

/** Reverses the order every second round, so that none always gets the better half of a busy moment. */
const inOrder = <T>(sides: readonly T[], round: number) =>
  round % 2 === 0 ? sides : sides.toReversed();

/** A product in one build, and its figures by round. */
interface Side {
  readonly product: Product;
  readonly build: string;
  readonly figures: Map<Figure, number[]>;
}

/** Gives each product a turn in each round, and prints the rows when all are over. */
async function measureCalls(chosen: readonly CallRow[], flags: Flags): Promise<void> {
  const { rounds, packages, times, ovid: other } = flags;
  const sides: Side[] = [];
  const figuresOf = ({ figure }: CallRow, product: Product, build = built) => {
    let side = sides.find((side) => side.product === product && side.build === build);
    if (side === undefined) sides.push(side = { product, build, figures: new Map() });
    return side.figures.getOrInsert(figure, []);
  };
  const rows = chosen.filter(({ ovid }) => isThere(ovid, flags)).map((row) => {
    const ours = figuresOf(row, row.ovid);
    const peers: Beside[] = row.peers.filter(([peer]) => isThere(peer, flags))
      .map(([peer, wanted]) => ({ name: peer.name, wanted, figures: figuresOf(row, peer) }));
    if (other !== undefined) {
      peers.push({ name: other, figures: figuresOf(row, row.ovid, resolve(other)) });
    }
    return { row, ours, peers };
  });
  if (rows.length < chosen.length) Deno.exitCode = 1;
  using stack = new DisposableStack();
  const programs = stack.adopt(
    Deno.makeTempDirSync({ prefix: "ovid-peers-" }),
    (path) => Deno.removeSync(path, { recursive: true }),
  );
  if (rows.length > 0) await writePrograms(programs);
  for (let round = 0; round < rounds; round++) {
    for (const { product, build, figures } of inOrder(sides, round)) {
      console.error(
        `Round ${round + 1} of ${rounds}: ${product.name}${build === built ? "" : ` of ${other}`}`,
      );
      try {
        await using turn = await Turn.begin(product, { self: selfOf(build), packages, programs });
        for (const [figure, found] of figures) found.push(await figure(turn, times));
      } catch (error) {
        fail(product.name, error);
      }
    }
  }
  if (!flags.json) console.log(heading);
  for (const { row, ours, peers } of rows) {
    if (ours.length === rounds) {
      print(
        row,
        ours,
        peers.filter(({ figures }) => figures.length === rounds),
        flags,
      );
    }
  }
}

/** Measures a row whose contenders all run at the same time, and are measured in turn. */
async function compete(row: Comparison, flags: Flags): Promise<void> {
  const { rounds, ovid: other } = flags;
  const peers = row.peers.filter((peer) => isThere(peer, flags));
  if (other !== undefined) {
    peers.push({
      name: other,
      start: () => row.ovid(selfOf(resolve(other))),
    });
  }
  await using stack = new AsyncDisposableStack();
  const sides: { readonly contender: Contender; readonly figures: number[] }[] = [];
  for (const start of [row.ovid, ...peers.map(({ start }) => start)]) {
    sides.push({ contender: stack.use(await start(selfOf(built))), figures: [] });
  }
  // The first measurement of each is a warm-up.
  for (const { contender } of sides) await contender.measure();
  for (let round = 0; round < rounds; round++) {
    console.error(`Round ${round + 1} of ${rounds}: ${row.name}`);
    for (const { contender, figures } of inOrder(sides, round)) {
      figures.push(await contender.measure());
    }
  }
  const [ours = [], ...others] = sides.map(({ figures }) => figures);
  print(row, ours, peers.map((peer, index) => ({ ...peer, figures: others[index] ?? [] })), flags);
}

function refuse(why: string): never {
  console.error(why);
  Deno.exit(2);
}

const flags = readFlags(Deno.args);
if (typeof flags === "string") refuse(`${flags}; --help shows what there is`);
if (flags.help) console.log(help);
else {
  if (!isFile(built)) refuse("Cannot find dist/ovid: make it with deno task compile");
  const code = await runIsolated();
  if (code !== undefined) Deno.exit(code);
  // The first start of a build unpacks it.
  for (const build of [built, flags.ovid ?? built]) {
    await new Deno.Command(resolve(build), { args: ["--version"] }).output();
  }
  await measureCalls([...callRows, ...jobRows].filter(flags.isChosen), flags);
  for (const row of extraRows.filter(flags.isChosen)) {
    await compete(row, flags).catch((error) => fail(row.name, error));
  }
}
Deno.exit();
