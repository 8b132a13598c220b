// Concurrent callers that share one client. Each makes its next call when the last is answered. Except for orders, no
// two callers share a key, so every answer has exactly one right value.

import type { Client } from "./clients.ts";
import { Orders, type OrderWork } from "./orders.ts";

export type Work = keyof Client | OrderWork;

/** What to measure: `calls` callers begin calls for `ms`, and until each of `keys` keys was used. */
export interface Load {
  readonly work: Work;
  readonly calls: number;
  readonly ms: number;
  /** Default: one for each caller. */
  readonly keys?: number;
  readonly valueLength?: number;
  /** For {@linkcode Client.settle}. */
  readonly lastKey?: string;
}

/** Calls a second, and how long calls took, in milliseconds. */
export interface Measured {
  readonly rate: number;
  readonly p50: number;
  readonly p99: number;
  readonly longest: number;
}

export class Callers {
  readonly #client: Required<Client>;
  /** By key, the value that was put last, and the total of the counter. */
  readonly #values: string[] = [];
  readonly #totals: number[] = [];
  readonly #orders: Orders;
  #puts = 0;
  #runs = 0;

  constructor(client: Client) {
    this.#client = client as Required<Client>;
    this.#orders = new Orders(this.#client);
  }

  /** @throws {Error} if a call fails, or its answer is wrong. */
  async measure(load: Load): Promise<Measured> {
    const { work, calls, ms, keys = calls } = load;
    const times: number[] = [];
    const began = performance.now();
    await Promise.all(Array.from({ length: calls }, async (_, caller) => {
      let [key, at, hasUsedAll] = [caller, performance.now(), false];
      while (!hasUsedAll || at < began + ms) {
        await this.#call(load, key);
        const now = performance.now();
        times.push(now - at);
        at = now;
        key += calls;
        if (key >= keys) [key, hasUsedAll] = [caller, true];
      }
    }));
    const rate = 1000 * times.length / (performance.now() - began);
    if (work === "add" && "total" in this.#client) {
      await this.measure({ work: "total", calls, keys, ms: 0 });
    }
    const sorted = Float64Array.from(times).sort();
    const below = (part: number) => sorted[Math.round(part * (sorted.length - 1))] ?? NaN;
    return { rate, p50: below(0.5), p99: below(0.99), longest: below(1) };
  }

  async #call({ work, valueLength = 100, lastKey = "" }: Load, key: number): Promise<void> {
    switch (work) {
      case "put":
        this.#values[key] = String(++this.#puts).padStart(valueLength, "v");
        return void await this.#client.put(`k${key}`, this.#values[key]);
      case "get":
        return expect(`k${key}`, await this.#client.get(`k${key}`), this.#values[key]);
      case "lock":
        return void await this.#client.lock(`lock${key}`);
      case "total":
        return expect(`k${key}`, await this.#client.total(`k${key}`), this.#totals[key]);
      case "add":
        this.#totals[key] = (this.#totals[key] ?? 0) + 1;
        return expect(`k${key}`, await this.#client.add(`k${key}`), this.#totals[key]);
      case "workflow": {
        const run = ++this.#runs;
        return expect(`run${run}`, await this.#client.workflow(`run${run}`, run), 8 * run);
      }
      case "settle":
        return void await this.#client.settle?.(lastKey);
      default:
        return await this.#orders[work](key);
    }
  }
}

function expect(key: string, found: unknown, wanted: unknown): void {
  if (found === wanted) return;
  throw new Error(
    `Wrong answer for ${key}: ${JSON.stringify(found)}, expected ${JSON.stringify(wanted)}`,
  );
}
