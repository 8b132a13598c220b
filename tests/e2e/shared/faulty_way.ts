// A way between two boxes, or between a program and a box, on which mail is lost or late: each message on its own, so
// that others overtake a late one. Everything else passes at once: boxes that hear nothing from each other end their
// link, and these tests need a poor link, not a broken one.

import { type Random, randomInteger } from "../../../core/random.ts";
import { type Pass, Proxy } from "../../rigs/proxy.ts";

/** What happens to mail on its way, in either direction. */
export interface MailFaults {
  /** The share of messages that is lost. */
  readonly loss?: number;
  /** The share that is late, and by how much. */
  readonly late?: { readonly share: number; readonly minMs: number; readonly maxMs: number };
}

/** How many messages were lost, and how many late. */
export interface Toll {
  lost: number;
  late: number;
}

const isMail = (line: string) => line.startsWith("mail ") || line.startsWith("msg ");

/** See the top of this file. */
export class FaultyWay implements AsyncDisposable {
  readonly port: number;
  /** Whether everything is lost, in both directions, while connections stay open: a link that broke silently. */
  isSilent = false;
  readonly #toll: Toll;
  readonly #faults: MailFaults;
  readonly #random: Random;
  readonly #proxy: Proxy;
  readonly #timers = new Set<ReturnType<typeof setTimeout>>();

  constructor(
    { target, faults, toll, random }: {
      target: number;
      faults: MailFaults;
      /** Counts the mail that this way loses or delays. */
      toll: Toll;
      random: Random;
    },
  ) {
    this.#faults = faults;
    this.#toll = toll;
    this.#random = random;
    this.#proxy = new Proxy(target, { intercept: (pass) => this.#carry(new Lines(pass)) });
    this.port = this.#proxy.port;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#proxy[Symbol.asyncDispose]();
    for (const timer of this.#timers) clearTimeout(timer);
  }

  #carry(lines: Lines): Pass {
    const decoder = new TextDecoder();
    let rest = "";
    return async (bytes) => {
      if (this.isSilent) return;
      const parts = (rest + decoder.decode(bytes, { stream: true })).split("\n");
      rest = parts.pop() ?? "";
      await lines.write(parts.filter((line) => !this.#holdBack(line, lines)));
    };
  }

  /** Whether to hold a line back from the others: it is lost, or sent later. */
  #holdBack(line: string, lines: Lines): boolean {
    const { loss = 0, late } = this.#faults;
    if (!isMail(line)) return false;
    if (this.#random() < loss) {
      this.#toll.lost++;
      return true;
    }
    if (late === undefined || this.#random() >= late.share) return false;
    this.#toll.late++;
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      // If the connection is gone by then, so is the message.
      lines.write([line]).catch(() => {});
    }, randomInteger(this.#random, late.minMs, late.maxMs));
    this.#timers.add(timer);
    return true;
  }
}

/** Writes lines one after the other, even for concurrent callers. */
class Lines {
  readonly #pass: Pass;
  #writing: Promise<void> = Promise.resolve();

  constructor(pass: Pass) {
    this.#pass = pass;
  }

  write(lines: readonly string[]): Promise<void> {
    if (lines.length === 0) return this.#writing;
    const bytes = new TextEncoder().encode(lines.map((line) => `${line}\n`).join(""));
    const written = this.#writing.then(() => this.#pass(bytes));
    // The caller gets the error; later writes must not fail because of it.
    this.#writing = written.catch(() => {});
    return written;
  }
}
