// Checks the dumps of `bench admin`, which may be too large for the driver's memory.

import assert from "node:assert/strict";
import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";

/** @throws {Error} unless exactly `count` lines of a file contain `text`. */
export async function requireLines(path: string, text: string, count: number): Promise<void> {
  let found = 0;
  for await (const line of createInterface({ input: createReadStream(path) })) {
    if (line.includes(text)) found++;
  }
  assert.equal(found, count, `${found} lines of ${path} contain ${text}, expected ${count}`);
}
