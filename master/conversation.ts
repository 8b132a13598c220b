// A master's conversation with one server over its master port. Scripts and readiness checks share
// the connection, since the course's servers accept only one master. Answers are matched to their
// commands by order and by verb.

import { quote } from "../core/text/wording.ts";
import { type Clock, systemClock } from "../transport/clock.ts";
import { tcp } from "../transport/tcp.ts";
import type { Connection } from "../transport/transport.ts";
import { AnswerDecoder } from "./answers.ts";
import { wordsOf } from "./script.ts";
import { within } from "./wait.ts";

/** The commands that a server answers with one line each. */
export type Verb = "get" | "alive";

export interface ConversationEvents {
  /** A line for the script: an answer, or other output. */
  readonly line: (line: string, isAnswer: boolean) => void;
  /** Reports something unusual, which is not part of the script's output. */
  readonly note: (text: string) => void;
}

interface Request {
  readonly verb: Verb;
  readonly forScript: boolean;
  /** Lines that arrived while the answer was awaited, but are not answers. */
  readonly held: string[];
  readonly settle: (answer: string | undefined) => void;
}

const host = "127.0.0.1";
const dialMsMax = 1000;
// How many other lines are kept while an answer is awaited. More would not help to identify the
// server.
const heldMax = 1000;
const answerVerbs: Readonly<Record<string, Verb>> = { messages: "get", alive: "alive" };

export type ServerConnection = Pick<Connection, "read" | "write" | "close">;

/** Connects to a master port; undefined if no server accepts there. */
export async function dialMaster(
  port: number,
  hostname = host,
  clock: Clock = systemClock,
): Promise<Connection | undefined> {
  const giveUp = new AbortController();
  // Limit the wait: a server that does not accept fills its backlog, and then a connection would
  // take minutes to fail.
  const timer = clock.startTimer(dialMsMax, () => giveUp.abort());
  const connection = await tcp.dial(`${hostname}:${port}`, giveUp.signal).catch(() => undefined);
  timer.stop();
  return connection;
}

/** Whether a server accepts connections at a master port. */
export async function accepts(
  port: number,
  dial: (port: number) => Promise<ServerConnection | undefined> = dialMaster,
): Promise<boolean> {
  const connection = await dial(port);
  connection?.close();
  return connection !== undefined;
}

/** One connection to a server, until either end closes it. */
export class Conversation {
  readonly #connection: ServerConnection;
  readonly #events: ConversationEvents;
  readonly #clock: Clock;
  readonly #finished: Promise<void>;
  readonly #answers = new AnswerDecoder();
  #writing: Promise<void> = Promise.resolve();
  /** The unanswered commands, in order. At most one of them is a readiness check. */
  #owed: Request[] = [];
  /** Whether the conversation is over. */
  closed = false;
  /** Whether the server has answered any command. */
  hasAnswered = false;

  constructor(
    connection: ServerConnection,
    events: ConversationEvents,
    clock: Clock = systemClock,
  ) {
    this.#connection = connection;
    this.#events = events;
    this.#clock = clock;
    this.#finished = this.#read();
  }

  /** Sends a command that has no answer; resolves when it has been sent. */
  tell(text: string): Promise<void> {
    const bytes = new TextEncoder().encode(`${text}\n`);
    const written = this.#writing.then(() => this.#connection.write(bytes));
    return this.#writing = written.catch(() => this.#end());
  }

  /**
   * Sends a command; its answer goes to the script. Resolves to the answer, or undefined if the
   * conversation ends.
   */
  ask(verb: Verb, text: string): Promise<string | undefined> {
    return this.#request(verb, text, true);
  }

  /**
   * A readiness check: asks who is alive, without involving the script. Undefined if there was no
   * answer before `deadline`, if another line came instead, or if the conversation ended. A late
   * answer is not mistaken for one to the script.
   */
  async check(deadline: number, signal: AbortSignal): Promise<string | undefined> {
    // One at a time: a server that has not answered one check gets no second one.
    const late = this.#owed.find(({ forScript }) => !forScript);
    if (late !== undefined && late.held.length === 0) return undefined;
    const clock = this.#clock;
    const answer = this.#request("alive", "alive", false);
    return await within(answer, deadline - clock.now(), { signal, clock });
  }

  /**
   * The incomplete answer that the server has sent so far. Call this only when no more output is
   * awaited.
   */
  takeIncomplete(): string {
    return this.#answers.rest();
  }

  /** Closes the connection at once; resolves when all of its tasks have ended. */
  async close(): Promise<void> {
    this.#end();
    await this.#finished;
    await this.#writing;
  }

  #request(verb: Verb, text: string, forScript: boolean): Promise<string | undefined> {
    if (this.closed) return Promise.resolve(undefined);
    this.#dropCheck();
    const { promise, resolve } = Promise.withResolvers<string | undefined>();
    this.#owed.push({ verb, forScript, held: [], settle: resolve });
    void this.tell(text);
    return promise;
  }

  async #read(): Promise<void> {
    try {
      for (let bytes; (bytes = await this.#connection.read()) !== undefined;) {
        for (const line of this.#answers.push(bytes)) this.#receive(line);
      }
    } catch (error) {
      if (error instanceof RangeError) this.#events.note(error.message);
    }
    this.#end();
  }

  #end(): void {
    if (this.closed) return;
    this.closed = true;
    this.#connection.close();
    for (const { settle } of this.#owed.splice(0)) settle(undefined);
  }

  #receive(line: string): void {
    if (this.closed) return;
    const verb = answerVerbs[wordsOf(line)[0] ?? ""];
    if (verb === undefined) this.#receiveOther(line);
    else this.#receiveAnswer(verb, line);
  }

  #receiveAnswer(verb: Verb, line: string): void {
    this.hasAnswered = true;
    // An answer with the wrong verb counts too, since the original master did not check which
    // command it answers.
    const asked = this.#owed.find((request) => request.verb === verb) ??
      this.#owed.find(({ forScript }) => forScript);
    if (asked === undefined) return this.#events.line(line, true);
    const before = this.#owed.indexOf(asked);
    // Answers arrive in order, so a check that was skipped will not be answered any more.
    this.#owed = this.#owed.filter((each, index) =>
      index > before || (index < before && each.forScript)
    );
    // Lines held before the real answer were ordinary output, so pass them on to the script.
    for (const other of asked.held) this.#events.line(other, false);
    if (asked.forScript) this.#events.line(line, true);
    asked.settle(line);
  }

  #receiveOther(line: string): void {
    const check = this.#owed[0];
    if (check === undefined || this.#owed.some(({ forScript }) => forScript)) {
      return this.#events.line(line, false);
    }
    if (check.held.length < heldMax) check.held.push(line);
    check.settle(undefined);
  }

  // Drops a readiness check that got other lines in place of an answer. The first of them was meant
  // as its answer, so the script must not see that one.
  #dropCheck(): void {
    const check = this.#owed.find(({ forScript, held }) => !forScript && held.length > 0);
    if (check === undefined) return;
    this.#owed = this.#owed.filter((each) => each !== check);
    const [answer = "", ...others] = check.held;
    this.#events.note(`answered alive by ${quote(answer)}`);
    for (const other of others) this.#events.line(other, false);
  }
}
