// Chatroom scripts that are generated from a seed, with the output that they must give. With a
// secret seed, all submissions get the same events, so that a bug costs every student the same.
// Only the messages differ, so output that is hard-coded for one submission is wrong for another.

import { join } from "@std/path";
import { createHmac } from "node:crypto";
import { pick, randomInteger, seededRandom } from "../core/random.ts";

/**
 * A public seed, or "secret" for one derived from the submission and a secret file beside the
 * scripts.
 */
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
 * Generates the script for a seed.
 *
 * @throws {Error} if it needs a secret that is missing.
 */
export async function scriptOf(seed: ScriptSeed, origin: SeedOrigin): Promise<DrawnScript> {
  if (seed !== "secret") return drawScript(BigInt(seed));
  const file = join(origin.folder, secretFile);
  const secret = await Deno.readTextFile(file).catch(() => "");
  if (secret.trim().length < secretLengthMin) {
    throw new Error(
      `Test ${JSON.stringify(origin.test)} has a secret seed, expected a file ` +
        `${JSON.stringify(file)} with at least ${secretLengthMin} random characters`,
    );
  }
  const hash = (...names: string[]) =>
    createHmac("sha256", secret.trim()).update(JSON.stringify(names)).digest();
  const tag = hash(origin.submission, origin.test).toString("hex", 0, 4);
  return drawSecretScript(hash(origin.test).readBigUInt64BE(), tag);
}

/** Draws a script in which two of three servers crash and return. Each message ends in `tag`. */
function drawSecretScript(seed: bigint, tag: string): DrawnScript {
  const random = seededRandom(seed);
  const room = new Chatroom(3);
  const chat = (sender: number) => {
    room.broadcast(sender, `${pick(random, words)} ${tag}`);
    for (const id of room.running) room.ask({ alive: id, get: id });
  };
  // Many servers dial only lower ids, or only higher ones, so both the lowest and the highest
  // server must restart.
  for (const id of random() < 0.5 ? [0, 2] : [2, 0]) {
    room.crash(id);
    chat(2 - id);
    room.start(id);
    chat(1);
  }
  return room.drawn;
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
  const room = new Chatroom(count);
  const any = () => pick(random, room.running) ?? 0;
  for (let round = 0; round < rounds; round++) {
    const down = [...Array(count).keys()].filter((id) => !room.running.includes(id));
    if (down.length > 0 && random() < 0.5) room.start(pick(random, down) ?? 0);
    else if (room.running.length > 1 && random() < 0.5) room.crash(any());
    const text = pick(random, words) ?? "";
    room.broadcast(any(), text);
    room.ask({ get: any(), alive: any() });
  }
  return room.drawn;
}

/** A model of correct servers, which records its commands and their answers. */
class Chatroom {
  readonly #script: string[] = [];
  readonly #expected: string[] = [];
  /** The messages of each running server. */
  readonly #messages = new Map<number, string[]>();

  constructor(readonly count: number) {
    for (let id = 0; id < count; id++) this.start(id);
  }

  get running(): number[] {
    return [...this.#messages.keys()];
  }

  get drawn(): DrawnScript {
    return { script: `${this.#script.join("\n")}\n`, expected: this.#expected.join("\n") };
  }

  start(id: number): void {
    this.#script.push(`${id} start ${this.count} ${firstPort + id}`);
    this.#messages.set(id, []);
  }

  crash(id: number): void {
    this.#script.push(`${id} crash`);
    this.#messages.delete(id);
  }

  broadcast(id: number, text: string): void {
    this.#script.push(`${id} broadcast ${text}`, `sleep ${sleepMs}`);
    for (const messages of this.#messages.values()) messages.push(text);
  }

  /** Asks one server who is alive, and one for its messages. */
  ask({ alive, get }: { readonly alive: number; readonly get: number }): void {
    this.#script.push(`${alive} alive`, `${get} get`);
    this.#expected.push(`alive ${this.running.sort()}`, `messages ${this.#messages.get(get)}`);
  }
}
