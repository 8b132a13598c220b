// The master: runs a script line by line, like the masters before Ovid, except that it asks where they slept, and
// continues where they crashed or hung. Standard output matches theirs byte for byte; the rest goes to standard error.

import { messageOf } from "../core/error.ts";
import { Fleet, type FleetOptions, HindranceError } from "./fleet.ts";
import { thisMachine } from "./platform.ts";
import { unknownServer } from "./saved_script.ts";
import { crashMsMax, type Server, startMsMax } from "./server.ts";
import {
  type AskCommand,
  type Command,
  type Malformed,
  parseLine,
  sleepMsMax,
  type StartCommand,
} from "./script.ts";
import { type Clock, within } from "./wait.ts";

/** The original's time limit for a script. */
export const timeoutMsDefault = 120_000;

/** How much more time a server gets to start if its failure counts, since this machine may be a slow one. */
const startGraceMs = 7000;

/** A server that accepts connections later than this after the original's pause has not had all of it. */
const lateMs = 50;

/** With the original's pauses: the time between a broadcast and the next command. */
const commandPauseMs = 50;

export interface MasterOptions extends FleetOptions {
  /** Writes a line of standard output, which matches the original's byte for byte, and says what it answers. */
  readonly out: (line: string, question?: Question) => void;
  /** Writes what the original with --debug said about itself, such as `Master started`. Default: nothing. */
  readonly log?: (line: string) => void;
  /** At a terminal a mistyped line does not end the session, and the time limit applies to each answer. */
  readonly interactive?: boolean;
  /** The time limit for the whole script, or for each answer; two minutes by default. */
  readonly timeoutMs?: number | undefined;
  /** Also ends a script when a server takes longer than this to answer; no limit by default. */
  readonly answerMsMax?: number | undefined;
  /** Pauses for 3 s after each start and 1 s after each crash, as the original did, instead of asking who is alive. */
  readonly pauses?: boolean;
  /** Formats an answer for display; by default it is shown as received. */
  readonly showAnswer?: (server: string, line: string) => string;
  readonly signal?: AbortSignal;
}

/** A command of a script that a server must answer. */
export interface Question {
  /** The number of its line; the first is 1. */
  readonly line: number;
  readonly command: string;
  /** The server, as the script names it. */
  readonly server: string;
}

export interface Outcome {
  /** What ended it: the end of the script, the time limit, or the signal. */
  readonly ended: "script" | "timeout" | "signal";
  /** 0 if all went well, 1 if something was wrong, 124 after the time limit, 130 after the signal. */
  readonly exitCode: number;
  /** Whether this machine kept a server from starting, so that the run says nothing about the servers. */
  readonly hindered: boolean;
  /** The problems that were noted and would have crashed or hung the original. */
  readonly faults: readonly string[];
}

interface Pending {
  readonly server: Server;
  readonly question: Question;
  /** The command, for error messages. */
  readonly what: string;
  readonly since: number;
  /** When it was answered, or its connection closed. */
  readonly answered: Promise<number>;
}

/**
 * Runs one script, or one session at a terminal.
 *
 * @example
 * ```ts ignore
 * const master = new Master({ dialect: "numeric", launcher, out: console.log, note: console.error });
 * Deno.exitCode = (await master.run(lines)).exitCode;
 * ```
 */
export class Master {
  readonly #options: MasterOptions;
  readonly #clock: Clock;
  readonly #fleet: Fleet;
  readonly #over = new AbortController();
  readonly #problems: string[] = [];
  #hindered = false;
  #ended: Outcome["ended"] = "script";
  #mistaken = false;
  #pending: Pending | undefined;
  readonly #shownOutput = new WeakMap<Server, string>();
  /** Whether the run ended because one answer took too long. */
  #unanswered = false;

  constructor(options: MasterOptions) {
    this.#options = options;
    this.#clock = (options.platform ?? thisMachine).clock;
    this.#fleet = new Fleet(options, (server, line, isAnswer) => {
      const { out, showAnswer } = options;
      if (!isAnswer) return out(`Invalid Response: ${line}`);
      const question = this.#pending?.question;
      out(
        showAnswer === undefined ? line : showAnswer(server, line),
        question?.server === server ? question : undefined,
      );
    });
  }

  /** The servers that have been started, in the order of their first start. */
  get servers() {
    return this.#fleet.all.map(({ name, port, crashedAt, ended }) => ({
      name,
      port,
      state: crashedAt !== undefined ? "crashed" : ended ? "ended" : "running",
    }));
  }

  /** Runs the lines of a script to the end. No server is left running afterwards. */
  async run(lines: AsyncIterable<string>): Promise<Outcome> {
    const { interactive = false, log, signal } = this.#options;
    const interrupted = () => this.#end("signal");
    signal?.addEventListener("abort", interrupted);
    if (signal?.aborted) interrupted();
    if (!interactive) {
      const limitMs = Math.min(this.#timeoutMs, sleepMsMax);
      this.#clock.pause(limitMs, this.#signal).then(() => this.#end("timeout"));
    }
    log?.("Master started");
    try {
      await this.#followScript(lines);
    } finally {
      signal?.removeEventListener("abort", interrupted);
      if (this.#ended === "timeout") await this.#sayTimeout();
      this.#over.abort();
      for (const problem of await this.#fleet.end()) this.#noteProblem(problem);
    }
    if (this.#ended === "script") log?.("Goodbye :)");
    const found = this.#problems.length > 0 || this.#mistaken ? 1 : 0;
    const exitCode = { script: found, timeout: 124, signal: 130 }[this.#ended];
    return { ended: this.#ended, exitCode, hindered: this.#hindered, faults: this.#problems };
  }

  get #signal(): AbortSignal {
    return this.#over.signal;
  }

  get #timeoutMs(): number {
    return this.#options.timeoutMs ?? timeoutMsDefault;
  }

  get #answerMsMax(): number {
    return this.#options.answerMsMax ?? sleepMsMax;
  }

  #end(how: Outcome["ended"]): void {
    if (this.#signal.aborted) return;
    this.#ended = how;
    this.#over.abort();
  }

  async #sayTimeout(): Promise<void> {
    const { out } = this.#options;
    out("Timeout!");
    const pending = this.#pending;
    const limit = `The script did not end within ${seconds(this.#timeoutMs)}`;
    if (pending === undefined) return this.#noteProblem(limit);
    const { server, what } = pending;
    const { title } = server;
    const problem = this.#unanswered
      ? `${title} did not answer ${what} within ${seconds(this.#answerMsMax)}`
      : `${limit}, waiting for ${title} to answer ${what}`;
    this.#noteProblem(problem + await this.#hints(server));
  }

  async #followScript(lines: AsyncIterable<string>): Promise<void> {
    const iterator = lines[Symbol.asyncIterator]();
    try {
      for (let line = 1;; line++) {
        const next = await this.#unlessOver(iterator.next());
        if (next === undefined) return;
        if (next.done === true) break;
        const parsed = parseLine(next.value, this.#options.dialect);
        if (parsed !== undefined && !await this.#execute(parsed, line)) break;
      }
      await this.#awaitPendingAnswer();
    } finally {
      // Do not wait: a generator that waits for its next line would not return before that line.
      iterator.return?.().catch(() => {});
    }
  }

  /** The value of `promise`; undefined once the run is over. */
  async #unlessOver<T>(promise: Promise<T>): Promise<T | undefined> {
    return await within(promise, sleepMsMax, this.#signal, this.#clock);
  }

  async #execute(command: Command | Malformed, line: number): Promise<boolean> {
    switch (command.kind) {
      case "malformed":
        return this.#refuse(command);
      case "exit":
        this.#options.log?.("Received exit command. Terminating...");
        return false;
      case "sleep":
        await this.#clock.pause(command.ms, this.#signal);
        return true;
      case "start":
        await this.#start(command);
        return true;
    }
    await this.#awaitPendingAnswer();
    if (this.#signal.aborted) return false;
    const server = this.#fleet.get(command.box);
    if (server === undefined) {
      this.#options.out(unknownServer);
      this.#mistake(this.#fleet.unknown(command.box));
    } else if (command.kind === "crash") await this.#crash(server);
    else if (command.kind === "ask") await this.#askServer(server, command, line);
    else await this.#broadcast(server, command.text);
    return true;
  }

  #refuse({ said, original, error }: Malformed): boolean {
    if (said === undefined) {
      this.#noteProblem(error);
      return true;
    }
    this.#options.out(said);
    this.#options.note(error);
    return original !== "exited" || this.#options.interactive === true;
  }

  async #start(command: StartCommand): Promise<void> {
    let server: Server;
    try {
      server = await this.#fleet.start(command, this.#signal);
    } catch (error) {
      if (error instanceof HindranceError) this.#hindered = true;
      return this.#noteProblem(messageOf(error));
    }
    const { pauses = false, launcher } = this.#options;
    const deadline = this.#clock.now() + startMsMax;
    if (pauses) await server.endedBefore(deadline, this.#signal);
    // A foreign server that fails without the pauses is run again.
    const isRunAgain = launcher.needsPauses === true && !pauses;
    const latest = deadline + (isRunAgain ? 0 : startGraceMs);
    const conversation = await server.reach(latest, this.#signal);
    if (conversation === undefined) {
      if (this.#signal.aborted) return;
      const when = server.ended
        ? `before it accepted a master on port ${server.port}`
        : `${seconds(startMsMax + latest - deadline)} after its start`;
      const hints = await server.misplaced() + await this.#hints(server);
      return this.#noteProblem(`${server.title} ${server.absence} ${when}${hints}`);
    }
    if (pauses) {
      // Its timers are as late as its port.
      const isLate = this.#clock.now() > deadline + lateMs;
      return await this.#clock.pause(isLate ? crashMsMax : 0, this.#signal);
    }
    const linkedBy = this.#clock.now() + startMsMax;
    const { late, wanted } = await this.#fleet.untilLinked(linkedBy, this.#signal);
    this.#noteLate(
      late,
      `did not call all of ${wanted.join(", ")} alive within ${seconds(startMsMax)} of a start`,
    );
  }

  async #askServer(server: Server, { verb, text }: AskCommand, line: number): Promise<void> {
    const { title } = server;
    const what = this.#options.interactive ? verb : `${verb} in line ${line}`;
    const conversation = await server.reach(this.#clock.now(), this.#signal);
    if (conversation === undefined) {
      const hints = await this.#hints(server);
      return this.#noteProblem(`${title} ${server.absence}, and cannot answer ${what}${hints}`);
    }
    const ask = async () => {
      const answer = await conversation.ask(verb, text);
      if (answer !== undefined || !conversation.hasAnswered) return answer;
      // Some servers close the connection after each answer, perhaps while the next command is on its way.
      return await (await server.reach(this.#clock.now(), this.#signal))?.ask(verb, text);
    };
    const answered = ask().then(async (answer) => {
      const at = this.#clock.now();
      if (answer !== undefined || this.#signal.aborted || this.#pending !== pending) return at;
      const hints = await this.#hints(server);
      this.#noteProblem(`${title} closed its connection before it answered ${what}${hints}`);
      return at;
    });
    const question = { line, command: `${server.name} ${text}`, server: server.name };
    const pending = { server, question, what, since: this.#clock.now(), answered };
    this.#pending = pending;
  }

  async #broadcast(server: Server, text: string): Promise<void> {
    const { title } = server;
    if (text === "broadcast") {
      return this.#noteProblem(`${title} was given nothing to broadcast, expected broadcast TEXT`);
    }
    const conversation = await server.reach(this.#clock.now(), this.#signal);
    if (conversation === undefined) {
      return this.#mistake(`${title} ${server.absence}, and was not told to broadcast`);
    }
    await this.#unlessOver(conversation.tell(text));
    // Some servers take all that they read at once for one command, which the original's pace mostly allows.
    if (this.#options.pauses) await this.#clock.pause(commandPauseMs, this.#signal);
  }

  async #crash(server: Server): Promise<void> {
    const { title } = server;
    if (server.crashedAt !== undefined) return this.#mistake(`${title} has crashed before`);
    const deadline = this.#clock.now() + crashMsMax;
    const silent = await server.crash(deadline, this.#signal);
    if (this.#signal.aborted) return;
    if (!silent) {
      this.#noteProblem(
        `${title} survived its crash: port ${server.port} still accepts connections after ` +
          `${seconds(crashMsMax)}. A server must not leave the process group that it is started in`,
      );
    }
    if (this.#options.pauses) {
      return await this.#clock.pause(deadline - this.#clock.now(), this.#signal);
    }
    const late = await this.#fleet.untilUnlinked(server, deadline, this.#signal);
    this.#noteLate(
      late,
      `still called ${server.name} alive ${seconds(crashMsMax)} after its crash`,
    );
  }

  async #awaitPendingAnswer(): Promise<void> {
    const pending = this.#pending;
    if (pending === undefined) return;
    const { interactive = false } = this.#options;
    const ms = interactive ? this.#timeoutMs : this.#answerMsMax;
    const leftMs = pending.since + ms - this.#clock.now();
    const answeredAt = await within(pending.answered, leftMs, this.#signal, this.#clock);
    if (this.#signal.aborted) return;
    // The answer may have come too late while the script slept.
    if (!interactive && (answeredAt === undefined || answeredAt - pending.since > ms)) {
      this.#unanswered = true;
      return this.#end("timeout");
    }
    this.#pending = undefined;
    if (answeredAt === undefined) {
      const { server, what } = pending;
      this.#noteProblem(
        `Gave up waiting for ${server.title} to answer ${what}, after ${seconds(ms)}`,
      );
    }
  }

  /** Clues to why a server did not answer: an incomplete answer, and its last output. */
  async #hints(server: Server): Promise<string> {
    const sent = server.takeIncomplete();
    const output = await server.lastOutput();
    // Show the same output only once.
    if (output === "" || this.#shownOutput.get(server) === output) return sent;
    this.#shownOutput.set(server, output);
    return `${sent}; its last words:\n${output.replaceAll(/^/gm, "  ")}`;
  }

  #noteLate(late: readonly Server[], what: string): void {
    if (late.length === 0 || this.#signal.aborted) return;
    const names = late.map((server) => server.title).join(", ");
    this.#options.note(`${names} ${what}`);
  }

  // The original would have crashed or hung here, so a test with such a problem cannot pass.
  #noteProblem(text: string): void {
    this.#problems.push(text);
    this.#options.note(text);
  }

  // The original continued after such a mistake.
  #mistake(text: string): void {
    this.#mistaken = true;
    this.#options.note(text);
  }
}

function seconds(ms: number): string {
  return `${ms / 1000} s`;
}
