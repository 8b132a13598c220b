// Scripts of the chatroom that are drawn from a seed, with the output that they must give. A secret seed gives each
// submission scripts of its own, so an answer that was written down for one is wrong for another.

import { join } from "@std/path";
import { createHmac } from "node:crypto";
import { pick, randomInteger, seededRandom } from "../core/random.ts";

/** A seed that everybody may know, or one that depends on the submission and a file beside the scripts. */
export type ScriptSeed = number | "secret";

/** What a secret seed depends on. */
export interface SeedOrigin {
  /** The folder with the file `secret`. */
  readonly folder: string;
  readonly test: string;
  readonly submission: string;
}

/** A script, and its expected output. */
export interface DrawnScript {
  readonly script: string;
  readonly expected: string;
}

const secretFile = "secret";
const secretLengthMin = 16;
const firstPort = 10_000;
const rounds = 4;
// Long enough for a message to reach all servers.
const sleepMs = 1000;
const words = [
  "hello",
  "how are you?",
  "see you",
  "I'm here",
  "what  now",
  "bye",
  "déjà vu",
  "1 2 3",
];

/**
 * The number that a seed stands for.
 *
 * @throws {Error} if it needs a secret that is missing.
 */
export async function numberOf(seed: ScriptSeed, origin: SeedOrigin): Promise<bigint> {
  if (seed !== "secret") return BigInt(seed);
  const file = join(origin.folder, secretFile);
  const secret = await Deno.readTextFile(file).catch(() => "");
  if (secret.trim().length < secretLengthMin) {
    throw new Error(
      `Test ${JSON.stringify(origin.test)} has a secret seed, expected a file ` +
        `${JSON.stringify(file)} with at least ${secretLengthMin} random characters`,
    );
  }
  const text = JSON.stringify([origin.submission, origin.test]);
  return createHmac("sha256", secret.trim()).update(text).digest().readBigUInt64BE();
}

/**
 * Draws a script: servers chat, and one after the other may crash and return.
 *
 * @example
 * ```ts
 * drawScript(1n).script; // "0 start 2 10000\n1 start 2 10001\n..."
 * ```
 */
export function drawScript(seed: bigint): DrawnScript {
  const random = seededRandom(seed);
  const count = randomInteger(random, 2, 3);
  const script: string[] = [];
  const expected: string[] = [];
  /** The messages of each running server. */
  const running = new Map<number, string[]>();
  const start = (id: number) => {
    script.push(`${id} start ${count} ${firstPort + id}`);
    running.set(id, []);
  };
  const any = () => pick(random, [...running.keys()]) ?? 0;
  for (let id = 0; id < count; id++) start(id);
  for (let round = 0; round < rounds; round++) {
    const down = [...Array(count).keys()].filter((id) => !running.has(id));
    if (down.length > 0 && random() < 0.5) start(pick(random, down) ?? 0);
    else if (running.size > 1 && random() < 0.5) {
      const id = any();
      script.push(`${id} crash`);
      running.delete(id);
    }
    const text = pick(random, words) ?? "";
    script.push(`${any()} broadcast ${text}`, `sleep ${sleepMs}`);
    for (const messages of running.values()) messages.push(text);
    const id = any();
    script.push(`${any()} alive`, `${id} get`);
    expected.push(
      `alive ${[...running.keys()].sort().join(",")}`,
      `messages ${running.get(id)?.join(",")}`,
    );
  }
  return { script: `${script.join("\n")}\n`, expected: expected.join("\n") };
}
