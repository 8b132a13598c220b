// Keeps one connection to one address until it is told to stop: dial, use, and dial again.

import { assert } from "../core/error.ts";
import type { Random } from "../core/random.ts";
import type { Clock } from "./clock.ts";
import { pause } from "./pause.ts";
import type { Connection, Transport } from "./transport.ts";

/** What {@linkcode keepDialling} needs. */
export interface DialOptions {
  dial(signal: AbortSignal): Promise<Connection>;
  /** Uses an open connection; resolves when it is closed and cleaned up. */
  use(connection: Connection): Promise<void>;
  /** Called for the first failure after each success. */
  failed(error: unknown): void;
  readonly random: Random;
  readonly clock: Clock;
  /** How long one attempt may take. */
  readonly dialMs: number;
  /** The longest pause between two attempts. */
  readonly redialMsMax: number;
  /** A limit on concurrent dials, shared with other dialling loops. Default: no limit. */
  readonly turns?: DialTurns;
}

/**
 * A semaphore that limits concurrent dials. If hundreds of boxes start together and each dials all
 * the others, the dials become so slow that they time out and start over.
 */
export class DialTurns {
  readonly #max: number;
  #free: number;
  readonly #waiting: (() => void)[] = [];

  constructor(max: number) {
    this.#free = this.#max = max;
  }

  /** Resolves when another dial may begin. */
  async take(): Promise<void> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((begin) => this.#waiting.push(begin));
  }

  /** Returns a turn when its dial has ended. */
  give(): void {
    assert(this.#free < this.#max, "only a turn that was taken is given back");
    const next = this.#waiting.shift();
    if (next === undefined) this.#free++;
    else next();
  }
}

const redialMsMin = 25;
// A connection that ends sooner counts as a failure. Otherwise two boxes that disagree would redial without pause.
const stableMs = 1000;

/** Dials until `signal` aborts, with the pauses of {@linkcode redialMs}. */
export async function keepDialling(options: DialOptions, signal: AbortSignal): Promise<void> {
  const { clock } = options;
  let failures = 0;
  const failed = (error: unknown): undefined => {
    if (failures === 0 && !signal.aborted) options.failed(error);
  };
  while (!signal.aborted) {
    await options.turns?.take();
    const connection = signal.aborted ? undefined : await dialInTime(options, signal).catch(failed);
    options.turns?.give();
    if (signal.aborted) return connection?.close();
    const began = clock.now();
    if (connection !== undefined) await options.use(connection);
    failures = clock.now() - began >= stableMs ? 0 : failures + 1;
    await pause(redialMs(failures, options.redialMsMax, options.random), signal, clock);
  }
}

/** The pause before the next attempt: doubled for each failure in a row, bounded, with jitter down to half of it. */
export function redialMs(failures: number, redialMsMax: number, random: Random): number {
  const longest = Math.min(redialMsMax, redialMsMin * 2 ** Math.min(failures, 16));
  return longest * (0.5 + random() / 2);
}

/** Dials once. It gives up after `dialMs`, or when `signal` aborts. */
export async function dialInTime(
  { dial, dialMs, clock }: Pick<DialOptions, "dial" | "dialMs" | "clock">,
  signal: AbortSignal,
): Promise<Connection> {
  const limit = new AbortController();
  const abort = () => limit.abort(new Error("stopped"));
  const late = () => limit.abort(new Error(`no answer within ${dialMs} ms`));
  const timer = clock.startTimer(dialMs, late);
  signal.addEventListener("abort", abort);
  try {
    return await dial(limit.signal);
  } finally {
    timer.stop();
    signal.removeEventListener("abort", abort);
  }
}

/** The options of {@linkcode dialFromFreePort}. */
export interface FreePortOptions {
  /** Whether a box is meant to listen at this address, even if it does not do so now. */
  readonly isTaken: (address: string) => boolean;
  /**
   * Closes an unused connection, but only after the peer has had time to close it. The end that
   * closes first cannot reuse its port for a while (TIME_WAIT).
   */
  readonly release: (connection: Connection) => void;
}

/**
 * Dials, and gives the connection up if the system has chosen a local port on which a box is meant to listen. That box
 * could not listen while the connection is open.
 */
export async function dialFromFreePort(
  transport: Transport,
  address: string,
  signal: AbortSignal,
  { isTaken, release }: FreePortOptions,
): Promise<Connection> {
  const connection = await transport.dial(address, signal);
  const { local } = connection;
  if (local === undefined || !isTaken(local)) return connection;
  release(connection);
  throw new Error(`Cannot dial ${address} from ${local}: a box of the grid listens there`);
}
