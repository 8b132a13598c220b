// Finds the places in a recording at which a call can fail, and writes the plan for recorder.c.
// Names and timing differ between runs, so a place is "the second sync of a store's log".

import { assert } from "@std/assert";
import { basename } from "@std/path";
import { pick, type Random } from "../../core/random.ts";
import { type Call, errorNumbers, type Operation, operations } from "./recording.ts";

export interface Place {
  readonly operation: Operation;
  /** The name of a file or folder, with `#` for each number or id, and `*` for an agent. */
  readonly name: string;
  /** Which of these calls, from 1, since the plan was written or the fault before has struck. */
  readonly count: number;
}

export interface Fault extends Place {
  readonly error: keyof typeof errorNumbers;
}

/** The sizes of the plan in recorder.c. */
const plan = { faultsMax: 4, faultBytes: 128, patternOffset: 12 };

export const nameOf = (path: string): string =>
  basename(path).replace(/^store-\w+/, "store-*").replace(/\b[\da-f]{6,}\b|\d+/g, "#");

export const describeFault = ({ error, operation, count, name }: Fault): string =>
  `${error} at ${operation} ${count} of ${name}`;

/** Each call is a place. Of the writes to a file between two of its syncs, only one is drawn. */
export function placesIn(calls: readonly Call[], random: Random): Place[] {
  const counts = new Map<string, number>();
  const alike = Map.groupBy(
    calls.filter(({ path }) => path !== "" && !path.endsWith(" (deleted)")).map((call) => {
      const { operation } = call;
      const name = nameOf(call.path);
      const count = (counts.get(`${operation} ${name}`) ?? 0) + 1;
      counts.set(`${operation} ${name}`, count);
      return { operation, name, count, syncs: counts.get(`sync ${name}`) };
    }),
    ({ operation, name, count, syncs }) =>
      `${operation} ${name} ${operation === "write" ? syncs : count}`,
  );
  return [...alike.values()].flatMap((places) => pick(random, places) ?? []);
}

/** The faults that can strike a place. A disk's own error comes first. */
export function faultsAt({ operation, name, count }: Place): Fault[] {
  const needsSpace = ["create", "makeFolder", "write"].includes(operation);
  const errors = needsSpace ? ["EIO", "ENOSPC", "kill"] as const : ["EIO", "kill"] as const;
  return errors.map((error) => ({ operation, name, count, error }));
}

/** Writes in place, since processes have mapped the file. */
export function writePlan(path: string, faults: readonly Fault[]): void {
  assert(faults.length <= plan.faultsMax, "a plan has room for its faults");
  const bytes = new Uint8Array(plan.faultsMax * plan.faultBytes);
  for (const [index, { operation, name, count, error }] of faults.entries()) {
    const at = index * plan.faultBytes;
    new Int32Array(bytes.buffer, at).set([
      operations.indexOf(operation),
      count,
      errorNumbers[error],
    ]);
    const pattern = new TextEncoder().encode(`*/${name.replaceAll("#", "+([0-9a-f])")}`);
    assert(plan.patternOffset + pattern.length < plan.faultBytes, `a plan has room for ${name}`);
    bytes.set(pattern, at + plan.patternOffset);
  }
  using file = Deno.openSync(path, { write: true, create: true });
  file.writeSync(bytes);
}
