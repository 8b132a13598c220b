// How long each file of tests took in its latest runs. The runner starts the slowest first, so that no processor is
// idle at the end.

import type { FileTime } from "./test_results.ts";

/** How many runs of a file are kept. */
const RUNS_MAX = 20;

/** The seconds of each file, the latest run first. */
export type TestTimes = Readonly<Record<string, readonly number[]>>;

/** The times in the file `path`, which is missing before the first run. */
export function readTimes(path: string): TestTimes {
  try {
    return JSON.parse(Deno.readTextFileSync(path));
  } catch (cause) {
    if (cause instanceof Deno.errors.NotFound) return {};
    throw new Error(`Cannot read the times of tests in "${path}"; delete the file`, { cause });
  }
}

/** Adds times to the file `path`. Another run may read it meanwhile, so it is replaced in one step. */
export function recordTimes(path: string, latest: readonly FileTime[]): void {
  const times = { ...readTimes(path) };
  for (const [file, seconds] of latest) {
    times[file] = [Number(seconds.toFixed(2)), ...times[file] ?? []].slice(0, RUNS_MAX);
  }
  const draft = `${path}.${Deno.pid}`;
  Deno.writeTextFileSync(draft, JSON.stringify(times, null, 2));
  Deno.renameSync(draft, path);
}

/** Sorts steps by the latest times of their files. Steps without any time may be slow: they come first, in their order. */
export function slowestFirst<S extends { readonly timed: readonly string[] }>(
  steps: readonly S[],
  times: TestTimes,
): S[] {
  function secondsOf({ timed }: S): number {
    const known = timed.flatMap((file) => times[file]?.[0] ?? []);
    return known.length === 0 ? Number.MAX_VALUE : known.reduce((sum, each) => sum + each);
  }
  return steps.toSorted((a, b) => secondsOf(b) - secondsOf(a));
}
