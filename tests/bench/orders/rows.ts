// The rows of the benchmark, as `--rows` describes them.

export const works = ["read", "page", "update", "mixed"] as const;

/** A load for some time. It has either a `rate` or `calls`. */
export interface LoadRow {
  /** Calls a second, which arrive whether or not earlier ones were answered: an open loop. */
  readonly rate?: number;
  /** Callers, of which each waits for its answer: a closed loop. */
  readonly calls?: number;
  readonly work: typeof works[number];
  readonly seconds: number;
  /** The time that is added to each sync of the servers. */
  readonly syncMs: number;
}

export type Row = LoadRow | "crash";

/** Names for several rows. */
export const presets: ReadonlyMap<string, string> = new Map([
  ["latency", "rate=1000,s=60 rate=1000,s=30,syncMs=2"],
  ["saturated", "calls=64,work=read calls=64,work=page calls=64 calls=64,work=update"],
]);

/**
 * @param seconds Replaces the duration of every row.
 * @throws {Error} that names the wrong row.
 */
export function parseRows(text: string, seconds?: number): Row[] {
  return text.trim().split(/\s+/)
    .flatMap((word) => presets.get(word)?.split(" ") ?? word)
    .map((word) => word === "crash" ? word : parseLoadRow(word, seconds));
}

function parseLoadRow(text: string, seconds: number | undefined): LoadRow {
  const refusal = (why: string) => new Error(`Cannot read the row "${text}": ${why}`);
  const numbers: Record<string, number> = {};
  let work: LoadRow["work"] | undefined = "mixed";
  for (const [name = "", value = ""] of text.split(",").map((field) => field.split("="))) {
    if (name === "work") work = works.find((each) => each === value);
    else if (["rate", "calls", "s", "syncMs"].includes(name)) {
      numbers[name] = parsePositive(`${name} in the row "${text}"`, value);
    } else throw refusal(`it has "${name}", expected rate, calls, work, s or syncMs`);
  }
  const { rate, calls, s = 15, syncMs = 0 } = numbers;
  if (work === undefined) throw refusal(`work must be one of ${works.join(", ")}`);
  const common = { work, seconds: seconds ?? s, syncMs };
  if (rate !== undefined && calls === undefined) return { rate, ...common };
  if (rate === undefined && calls !== undefined && calls % 1 === 0) return { calls, ...common };
  throw refusal("it needs either a rate or a whole number of calls");
}

export function parsePositive(name: string, text: string): number {
  const number = Number(text);
  if (number > 0 && number < Infinity) return number;
  throw new Error(`${name} is "${text}", expected a positive number`);
}

export const hasSyncDelay = (row: Row): boolean => row !== "crash" && row.syncMs > 0;

export function titleOf(row: Row): string {
  if (row === "crash") return "a start after a crash";
  const load = row.rate === undefined ? `${row.calls} callers` : `${row.rate} calls a second`;
  const delay = hasSyncDelay(row) ? `, syncs ${row.syncMs} ms slower` : "";
  return `${row.work}, ${load}, ${row.seconds} s${delay}`;
}
