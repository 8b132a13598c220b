// One server as the master sees it: its name, its process, and the connection to it.

import { quote } from "../core/text/wording.ts";
import {
  accepts,
  Conversation,
  type ConversationEvents,
  type ServerConnection,
} from "./conversation.ts";
import type { ServerProcess } from "./process.ts";
import type { ScriptRun } from "./script_run.ts";
import { until, within } from "./wait.ts";
import { wordsOf } from "./script.ts";

export interface ServerOptions extends ConversationEvents {
  /** The name in the script. */
  readonly name: string;
  /** The name in error messages. */
  readonly title: string;
  /** The name in the servers' own output. */
  readonly canonical: string;
  /** The port on which the server takes commands. */
  readonly port: number;
  readonly run: ScriptRun;
  readonly process: ServerProcess;
}

// The polling intervals are short enough to lose little time, and long enough not to disturb a
// starting server.
const dialBackoff = { firstMs: 10, factor: 1.5, mostMs: 50 };

const checkBackoff = { firstMs: 5, factor: 2, mostMs: 40 };
const shownMax = 200;

export class ServerUnderTest {
  readonly #options: ServerOptions;
  readonly name: string;
  readonly title: string;
  readonly canonical: string;
  readonly port: number;
  /** When the script crashed this server, by the platform's clock. */
  crashedAt: number | undefined;
  /** Whether the server still accepted connections after its crash. */
  survived = false;
  #conversation: Conversation | undefined;

  constructor(options: ServerOptions) {
    this.#options = options;
    ({ name: this.name, title: this.title, canonical: this.canonical, port: this.port } = options);
  }

  /** The conversation with the server, if one is open. */
  get conversation(): Conversation | undefined {
    return this.#conversation?.closed === false ? this.#conversation : undefined;
  }

  /** Why the server cannot be reached. */
  get whyAbsent(): string {
    if (this.crashedAt !== undefined) return "has crashed";
    const { ending, vanished } = this.#options.process;
    return ending ?? `accepts no master on port ${this.port}` +
        (vanished ? " (its script left nothing running)" : "");
  }

  /**
   * A hint for an error message if the server listens on [::1] instead, which is all that
   * `localhost` means in some languages.
   */
  async ipv6Hint(): Promise<string> {
    const dial = (port: number) => this.#options.run.platform.dial(port, "[::1]");
    return await accepts(this.port, dial) ? "; it listens on [::1], expected 127.0.0.1" : "";
  }

  /** Whether the server has ended by itself, as far as the system reports. */
  get ended(): boolean {
    return this.#options.process.ending !== undefined;
  }

  /** Waits for `deadline`, or until the server has ended by itself. */
  async endedBefore(deadline: number): Promise<void> {
    await until(() => this.ended, deadline, dialBackoff, this.#options.run);
  }

  /**
   * Describes the server's unterminated answer, for an error message; empty without such an answer.
   */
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
   * The conversation with the server. Opens one if necessary, before `deadline` and while its
   * process may be running.
   */
  async reach(deadline = 0): Promise<Conversation | undefined> {
    if (this.crashedAt !== undefined) return undefined;
    if (this.conversation !== undefined) return this.conversation;
    const { run } = this.#options;
    let connection: ServerConnection | undefined;
    const isSettled = async () => {
      connection = await run.platform.dial(this.port);
      return connection !== undefined || this.ended;
    };
    await until(isSettled, deadline, dialBackoff, run);
    if (connection === undefined) return undefined;
    return this.#conversation = new Conversation(connection, this.#options, run.clock);
  }

  /**
   * Kills the server, and waits until its port is closed. If it is still open at `deadline`, the
   * server has survived.
   */
  async crash(deadline: number): Promise<void> {
    const { clock, signal } = this.#options.run;
    this.crashedAt = clock.now();
    await this.kill();
    this.survived = !await this.silent(deadline, signal) && !signal.aborted;
  }

  /** Waits until the server's port is closed. Returns whether that happened before `deadline`. */
  async silent(deadline: number, signal?: AbortSignal): Promise<boolean> {
    const { clock, dial } = this.#options.run.platform;
    const isClosed = async () => !await accepts(this.port, dial);
    return await until(isClosed, deadline, dialBackoff, { clock, signal });
  }

  /**
   * Asks who is alive until the names in the answer are right. Returns whether that happened before
   * `deadline`.
   */
  async lists(isRight: (alive: readonly string[]) => boolean, deadline: number): Promise<boolean> {
    const { run } = this.#options;
    let isListed = false;
    const isSettled = async () => {
      const answer = await this.conversation?.check(deadline, run.signal);
      isListed = answer !== undefined && isRight(aliveIn(answer));
      return isListed || this.conversation === undefined;
    };
    return await until(isSettled, deadline, checkBackoff, run) && isListed;
  }

  /** Kills the server and everything it has started. */
  async kill(): Promise<void> {
    // The side that closes first keeps its port in TIME_WAIT. So the master closes first, and any
    // server can restart at once.
    const closed = this.#conversation?.close();
    // The socket closes only once its pending read has ended. The wait is limited, since a blocked
    // write may end only with the kill.
    if (closed !== undefined) await within(closed, crashMsMax, { clock: this.#options.run.clock });
    await this.#options.process.kill();
    await closed;
  }
}

/** How long the original master slept after each start. */
export const startMsMax = 3000;

/** How long the original master slept after a crash. */
export const crashMsMax = 1000;

/** The servers that an answer to `alive` lists. */
function aliveIn(answer: string): string[] {
  const [, ...rest] = wordsOf(answer);
  return rest.join(" ").split(",").map((name) => name.trim()).filter((name) => name !== "");
}
