// The master runs a script line by line, like the course's original masters. Unlike them, it polls
// the servers instead of sleeping, and continues where they crashed or hung. Standard output
// matches theirs byte for byte; the rest goes to standard error.

import { Fleet, type FleetOptions } from "./fleet.ts";
import { unknownServer } from "./saved_script.ts";
import {
  type ScriptQuestion,
  type ScriptResult,
  ScriptRun,
  timeoutMsDefault,
} from "./script_run.ts";
import { crashMsMax, type ServerUnderTest, startMsMax } from "./server.ts";
import {
  type AskCommand,
  type Malformed,
  parseLine,
  type ScriptCommand,
  sleepMsMax,
  type StartCommand,
} from "./script.ts";
import { within } from "./wait.ts";

/**
 * Extra time for a server to start in a run whose failure counts, since this machine may be slow.
 */
const startGraceMs = 7000;

/**
 * A server that starts listening more than this after the original master's pause counts as late,
 * and gets an extra pause.
 */
const lateMs = 50;

/** The pause after a broadcast, when running with the original master's pauses. */
const commandPauseMs = 50;

export interface MasterOptions extends FleetOptions {
  /**
   * Writes the lines that the original master printed with --debug, such as `Master started`.
   * Default: nothing.
   */
  readonly log?: (line: string) => void;
  /**
   * Whether a person types the commands. Then a mistyped line does not end the session, and the
   * time limit applies to each answer.
   */
  readonly interactive?: boolean;
  /**
   * Pauses for 3 s after each start and 1 s after each crash, as the original did, instead of
   * asking who is alive.
   */
  readonly pauses?: boolean;
  /** Called with the server that has answered, right before `out` gets the answer. */
  readonly onAnswer?: (server: string) => void;
}

interface Pending {
  readonly server: ServerUnderTest;
  readonly question: ScriptQuestion;
  /** The command, for error messages. */
  readonly what: string;
  readonly since: number;
  /** Resolves to the time at which the command was answered, or its connection closed. */
  readonly answered: Promise<number>;
}

/**
 * Runs one script, or one session at a terminal.
 *
 * @example
 * ```ts ignore
 * const { log: out, error: note } = console;
 * const master = new Master({ dialect: "numeric", launcher, out, note });
 * Deno.exitCode = (await master.run(lines)).exitCode;
 * ```
 */
export class Master {
  readonly #options: MasterOptions;
  readonly #run: ScriptRun;
  readonly #fleet: Fleet;
  #pending: Pending | undefined;
  readonly #shownOutput = new WeakMap<ServerUnderTest, string>();
  /** Whether the run ended because one answer took too long. */
  #unanswered = false;

  constructor(options: MasterOptions) {
    this.#options = options;
    this.#run = new ScriptRun(options);
    this.#fleet = new Fleet(options, this.#run, (server, line, isAnswer) => {
      const { out, onAnswer } = options;
      if (!isAnswer) return out(`Invalid Response: ${line}`);
      const question = this.#pending?.question;
      onAnswer?.(server);
      out(line, question?.server === server ? question : undefined);
    });
  }

  /** The servers that have been started, in the order of their first start. */
  get servers(): readonly ServerUnderTest[] {
    return this.#fleet.all;
  }

  /** Runs the lines of a script to the end. No server is left running afterwards. */
  async run(lines: AsyncIterable<string>): Promise<ScriptResult> {
    const { interactive = false, log } = this.#options;
    const run = this.#run;
    if (!interactive) run.pause(this.#timeoutMs).then(() => run.end("timeout"));
    log?.("Master started");
    try {
      await this.#followScript(lines);
    } finally {
      run.end("script");
      if (run.outcome.ended === "timeout") await this.#sayTimeout();
      for (const problem of await this.#fleet.end()) run.fault(problem);
    }
    if (run.outcome.ended === "script") log?.("Goodbye :)");
    return run.outcome;
  }

  get #timeoutMs(): number {
    return this.#options.timeoutMs ?? timeoutMsDefault;
  }

  get #answerMsMax(): number {
    return this.#options.answerMsMax ?? sleepMsMax;
  }

  async #sayTimeout(): Promise<void> {
    this.#options.out("Timeout!");
    const pending = this.#pending;
    const limit = `The script did not end within ${seconds(this.#timeoutMs)}`;
    if (pending === undefined) return this.#run.fault(limit);
    const { server, what } = pending;
    const { title } = server;
    const problem = this.#unanswered
      ? `${title} did not answer ${what} within ${seconds(this.#answerMsMax)}`
      : `${limit}, waiting for ${title} to answer ${what}`;
    this.#run.fault(problem + await this.#hints(server));
  }

  async #followScript(lines: AsyncIterable<string>): Promise<void> {
    const iterator = lines[Symbol.asyncIterator]();
    try {
      for (let line = 1;; line++) {
        const next = await within(iterator.next(), sleepMsMax, this.#run);
        if (next === undefined) return;
        if (next.done === true) break;
        const parsed = parseLine(next.value, this.#options.dialect);
        if (parsed !== undefined && !await this.#execute(parsed, line)) break;
      }
      await this.#awaitPendingAnswer();
    } finally {
      // Not awaited: a generator that is waiting for its next line would not return until that line
      // arrives.
      iterator.return?.().catch(() => {});
    }
  }

  async #execute(command: ScriptCommand | Malformed, line: number): Promise<boolean> {
    switch (command.kind) {
      case "malformed":
        return this.#refuse(command);
      case "exit":
        this.#options.log?.("Received exit command. Terminating...");
        return false;
      case "sleep":
        await this.#run.pause(command.ms);
        return true;
      case "start":
        await this.#start(command);
        return true;
    }
    await this.#awaitPendingAnswer();
    if (this.#run.signal.aborted) return false;
    const server = this.#fleet.get(command.box);
    if (server === undefined) {
      this.#options.out(unknownServer);
      this.#run.mistake(this.#fleet.unknown(command.box));
    } else if (command.kind === "crash") await this.#crash(server);
    else if (command.kind === "ask") await this.#askServer(server, command, line);
    else await this.#broadcast(server, command.text);
    return true;
  }

  #refuse({ said, original, error }: Malformed): boolean {
    if (said === undefined) {
      this.#run.fault(error);
      return true;
    }
    this.#options.out(said);
    this.#options.note(error);
    return original !== "exited" || this.#options.interactive === true;
  }

  async #start(command: StartCommand): Promise<void> {
    const server = await this.#fleet.start(command);
    if (server === undefined) return;
    const { pauses = false, launcher } = this.#options;
    const deadline = this.#run.clock.now() + startMsMax;
    if (pauses) await server.endedBefore(deadline);
    // A foreign server that fails without the pauses is run again, so it needs no grace period now.
    const isRunAgain = launcher.needsPauses === true && !pauses;
    const latest = deadline + (isRunAgain ? 0 : startGraceMs);
    const conversation = await server.reach(latest);
    if (conversation === undefined) {
      if (this.#run.signal.aborted) return;
      const when = server.ended
        ? `before it accepted a master on port ${server.port}`
        : `${seconds(startMsMax + latest - deadline)} after its start`;
      const hints = await server.ipv6Hint() + await this.#hints(server);
      return this.#run.fault(`${server.title} ${server.whyAbsent} ${when}${hints}`);
    }
    if (pauses) {
      // A server that opened its port late has also started its timers late, so give it more time.
      const isLate = this.#run.clock.now() > deadline + lateMs;
      return await this.#run.pause(isLate ? crashMsMax : 0);
    }
    await this.#fleet.untilLinked();
  }

  async #askServer(
    server: ServerUnderTest,
    { verb, text }: AskCommand,
    line: number,
  ): Promise<void> {
    const { title } = server;
    const what = this.#options.interactive ? verb : `${verb} in line ${line}`;
    const conversation = await server.reach();
    if (conversation === undefined) {
      const hints = await this.#hints(server);
      return this.#run.fault(
        `${title} ${server.whyAbsent}, and cannot answer ${what}${hints}`,
      );
    }
    const ask = async () => {
      const answer = await conversation.ask(verb, text);
      if (answer !== undefined || !conversation.hasAnswered) return answer;
      // Reconnect and ask again: some servers close the connection after each answer, perhaps while
      // the next command is on its way.
      return await (await server.reach())?.ask(verb, text);
    };
    const answered = ask().then(async (answer) => {
      const at = this.#run.clock.now();
      if (answer !== undefined || this.#run.signal.aborted || this.#pending !== pending) return at;
      const hints = await this.#hints(server);
      this.#run.fault(`${title} closed its connection before it answered ${what}${hints}`);
      return at;
    });
    const question = { line, command: `${server.name} ${text}`, server: server.name };
    const pending = { server, question, what, since: this.#run.clock.now(), answered };
    this.#pending = pending;
  }

  async #broadcast(server: ServerUnderTest, text: string): Promise<void> {
    const { title } = server;
    if (text === "broadcast") {
      return this.#run.fault(`${title} was given nothing to broadcast, expected broadcast TEXT`);
    }
    const conversation = await server.reach();
    if (conversation === undefined) {
      return this.#run.mistake(`${title} ${server.whyAbsent}, and was not told to broadcast`);
    }
    await within(conversation.tell(text), sleepMsMax, this.#run);
    // Pause so that commands arrive separately. Some servers treat each read as one command, which
    // mostly worked at the original master's pace.
    if (this.#options.pauses) await this.#run.pause(commandPauseMs);
  }

  async #crash(server: ServerUnderTest): Promise<void> {
    const { title } = server;
    if (server.crashedAt !== undefined) return this.#run.mistake(`${title} has crashed before`);
    const deadline = this.#run.clock.now() + crashMsMax;
    await server.crash(deadline);
    if (server.survived) {
      this.#run.fault(
        `${title} survived its crash: port ${server.port} still accepts connections after ` +
          `${seconds(crashMsMax)}. A server must not leave the process group that it is started in`,
      );
    }
    if (this.#options.pauses) await this.#run.pause(deadline - this.#run.clock.now());
    else await this.#fleet.untilUnlinked(server, deadline);
  }

  async #awaitPendingAnswer(): Promise<void> {
    const pending = this.#pending;
    if (pending === undefined) return;
    const { interactive = false } = this.#options;
    const ms = interactive ? this.#timeoutMs : this.#answerMsMax;
    const leftMs = pending.since + ms - this.#run.clock.now();
    const answeredAt = await within(pending.answered, leftMs, this.#run);
    if (this.#run.signal.aborted) return;
    // The answer may have come too late while the script slept.
    if (!interactive && (answeredAt === undefined || answeredAt - pending.since > ms)) {
      this.#unanswered = true;
      return this.#run.end("timeout");
    }
    this.#pending = undefined;
    if (answeredAt === undefined) {
      const { server, what } = pending;
      this.#run.fault(
        `Gave up waiting for ${server.title} to answer ${what}, after ${seconds(ms)}`,
      );
    }
  }

  /** Clues to why a server did not answer: an incomplete answer, and its last output. */
  async #hints(server: ServerUnderTest): Promise<string> {
    const sent = server.takeIncomplete();
    const output = await server.lastOutput();
    // Show the same output only once.
    if (output === "" || this.#shownOutput.get(server) === output) return sent;
    this.#shownOutput.set(server, output);
    return `${sent}; its last words:\n${output.replaceAll(/^/gm, "  ")}`;
  }
}

function seconds(ms: number): string {
  return `${ms / 1000} s`;
}
