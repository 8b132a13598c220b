// One server as the master sees it: its name, its process, and the connection to it.

import { quote } from "../core/config/wording.ts";
import { accepts, Conversation } from "./conversation.ts";
import type { Platform } from "./platform.ts";
import type { ServerProcess } from "./process.ts";
import { retry } from "./wait.ts";
import { wordsOf } from "./script.ts";

export interface ServerOptions {
  /** The name in the script. */
  readonly name: string;
  /** The name in error messages. */
  readonly title: string;
  /** The name in the servers' own output. */
  readonly canonical: string;
  /** The port on which it takes commands. */
  readonly port: number;
  readonly platform: Platform;
  readonly process: ServerProcess;
  /** Receives a line for the script. */
  readonly onLine: (line: string, isAnswer: boolean) => void;
  readonly note: (text: string) => void;
}

// Short enough to lose little time, long enough not to disturb a server that is starting.
const dialBackoff = { firstMs: 10, factor: 1.5, mostMs: 50 };

const checkBackoff = { firstMs: 5, factor: 2, mostMs: 40 };
const shownMax = 200;

export class Server {
  readonly #options: ServerOptions;
  readonly name: string;
  readonly title: string;
  readonly canonical: string;
  readonly port: number;
  /** When the script crashed it, by the clock of its platform. */
  crashedAt: number | undefined;
  /** Whether it still accepted connections after its crash. */
  survived = false;
  #conversation: Conversation | undefined;

  constructor(options: ServerOptions) {
    this.#options = options;
    ({ name: this.name, title: this.title, canonical: this.canonical, port: this.port } = options);
  }

  /** The conversation with it, if one is open. */
  get conversation(): Conversation | undefined {
    return this.#conversation?.closed === false ? this.#conversation : undefined;
  }

  /** Why the server cannot be reached. */
  get absence(): string {
    if (this.crashedAt !== undefined) return "has crashed";
    const { ending, vanished } = this.#options.process;
    return ending ?? `accepts no master on port ${this.port}` +
        (vanished ? " (its script left nothing running)" : "");
  }

  /** Where it listens instead, for an error message: in some languages, `localhost` is only this address. */
  async misplaced(): Promise<string> {
    const dial = (port: number) => this.#options.platform.dial(port, "::1");
    return await accepts(this.port, dial) ? "; it listens on [::1], expected 127.0.0.1" : "";
  }

  /** Whether it has ended by itself, as far as the system reports. */
  get ended(): boolean {
    return this.#options.process.ending !== undefined;
  }

  /** Waits for `deadline`, or until the server has ended by itself. */
  async endedBefore(deadline: number, signal: AbortSignal): Promise<void> {
    await this.#retry(() => Promise.resolve(this.ended || undefined), deadline, signal);
  }

  /** What it has sent without saying where that ends, for an error message; empty if there is nothing. */
  takeIncomplete(): string {
    const incomplete = this.conversation?.takeIncomplete().slice(0, shownMax) ?? "";
    return incomplete === ""
      ? ""
      : `; it sent ${quote(incomplete)} without a line end, or its length in front`;
  }

  lastOutput(): Promise<string> {
    return this.#options.process.lastOutput();
  }

  /**
   * The conversation with the server. Opens one if necessary, before `deadline` and while its process may be running.
   */
  async reach(deadline: number, signal: AbortSignal): Promise<Conversation | undefined> {
    if (this.crashedAt !== undefined) return undefined;
    if (this.conversation !== undefined) return this.conversation;
    const { platform } = this.#options;
    const connection = await this.#retry(
      async () => await platform.dial(this.port) ?? (this.ended ? null : undefined),
      deadline,
      signal,
    ) ?? undefined;
    if (connection === undefined) return undefined;
    this.#conversation = new Conversation(connection, {
      line: this.#options.onLine,
      note: this.#options.note,
    }, platform.clock);
    return this.#conversation;
  }

  /** Kills the server, and waits until its port is closed. Returns whether that happened before `deadline`. */
  async crash(deadline: number, signal: AbortSignal): Promise<boolean> {
    this.crashedAt = this.#options.platform.clock.now();
    await this.kill();
    const silent = await this.silent(deadline, signal);
    this.survived = !silent && !signal.aborted;
    return silent;
  }

  /** Waits until its port is closed. Returns whether that happened before `deadline`. */
  async silent(deadline: number, signal: AbortSignal): Promise<boolean> {
    const closed = async () =>
      await accepts(this.port, this.#options.platform.dial) ? undefined : true;
    return await this.#retry(closed, deadline, signal) ?? false;
  }

  /** Asks who is alive until the names in the answer are right. Returns whether that happened before `deadline`. */
  async lists(
    isRight: (alive: readonly string[]) => boolean,
    deadline: number,
    signal: AbortSignal,
  ): Promise<boolean> {
    const attempt = async () => {
      if (this.conversation === undefined) return false;
      const answer = await this.conversation.check(deadline, signal);
      return answer !== undefined && isRight(aliveIn(answer)) || undefined;
    };
    const { clock } = this.#options.platform;
    return await retry(attempt, checkBackoff, deadline, signal, clock) ?? false;
  }

  /** Kills the server and everything it has started. */
  async kill(): Promise<void> {
    // The end that closes first keeps the port busy for a while. So we close first, and any server can start again.
    const closed = this.#conversation?.close();
    await this.#options.process.kill();
    await closed;
  }

  async #retry<T>(
    attempt: () => Promise<T | undefined>,
    deadline: number,
    signal: AbortSignal,
  ): Promise<T | undefined> {
    return await retry(attempt, dialBackoff, deadline, signal, this.#options.platform.clock);
  }
}

/** How long the original slept after each start. */
export const startMsMax = 3000;

/** How long the original slept after a crash. */
export const crashMsMax = 1000;

/** The servers that an answer to `alive` lists. */
function aliveIn(answer: string): string[] {
  const [, ...rest] = wordsOf(answer);
  return rest.join(" ").split(",").map((name) => name.trim()).filter((name) => name !== "");
}
