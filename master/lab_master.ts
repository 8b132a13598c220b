// Runs a script of a lab as the original masters did, with their pauses: servers cannot be asked
// whether they are ready. What the lab's commands and answers mean is data; see labs.ts.

import { quote } from "../core/text/wording.ts";
import { ownValue } from "../core/data/record.ts";
import { Fleet, type FleetOptions } from "./fleet.ts";
import type { Lab, LabCommand, SentCommand } from "./labs.ts";
import { unknownServer } from "./saved_script.ts";
import { strip, wordsOf } from "./script.ts";
import {
  type ScriptQuestion,
  type ScriptResult,
  ScriptRun,
  timeoutMsDefault,
} from "./script_run.ts";
import { until } from "./wait.ts";

/** How long to wait before resending a message that has not been acknowledged. */
const repeatMs = 2000;

/** How long a script's output still counts after its last answer. */
const lateOutputMs = 2000;

/**
 * How much longer than the original master's pause a server may take to start, since this machine
 * may be slow.
 */
const startGraceMs = 10_000;

/**
 * A server that starts listening more than this after the original master's pause counts as late,
 * and gets an extra pause.
 */
const lateMs = 50;
const morePauseMs = 1500;

const poll = { firstMs: 10, factor: 1, mostMs: 10 };

export interface LabMasterOptions extends Omit<FleetOptions, "dialect"> {
  readonly lab: Lab;
  /** Uses the longest pauses that the lab's masters had, rather than the shortest. */
  readonly isSlow: boolean;
}

export class LabMaster {
  readonly #options: LabMasterOptions;
  readonly #run: ScriptRun;
  readonly #fleet: Fleet;
  /** The servers that are running, according to the script. */
  readonly #live = new Set<string>();
  /**
   * The servers that have a crash point set, and will crash at the next command that changes data.
   */
  #crashPending: string[] = [];
  #coordinator: string | undefined;
  /** The last command that was sent, and whether its answer is awaited. */
  #question: ScriptQuestion | undefined;
  #isAwaiting = false;
  /** The text of each numbered message. */
  readonly #messages = new Map<string, string>();
  readonly #acknowledged = new Set<string>();
  /** Each message whose acknowledgement is awaited, with the server to resend it to. */
  readonly #awaited = new Map<string, string>();
  /**
   * The routed messages that the script has blocked, keyed by `PUTID SERVER`. The value is the
   * message's text, once it has arrived.
   */
  readonly #blocked = new Map<string, string | undefined>();

  constructor(options: LabMasterOptions) {
    this.#options = options;
    this.#run = new ScriptRun(options);
    this.#fleet = new Fleet(
      { ...options, dialect: "numeric" },
      this.#run,
      (server, line) => this.#receive(server, line),
    );
  }

  /** Runs a script to the end. No server is left running afterwards. */
  async run(script: string): Promise<ScriptResult> {
    const { timeoutMs = timeoutMsDefault } = this.#options;
    this.#run.pause(timeoutMs).then(() => {
      this.#end(`The script did not end within ${timeoutMs / 1000} s`);
    });
    try {
      await this.#followScript(script.split("\n").map(strip));
    } finally {
      this.#run.end("script");
      for (const problem of await this.#fleet.end()) this.#options.note(problem);
    }
    return this.#run.outcome;
  }

  async #followScript(lines: readonly string[]): Promise<void> {
    const { lab } = this.#options;
    for (const [index, text] of lines.entries()) {
      if (this.#run.signal.aborted) return;
      if (text === "exit") {
        await this.#untilAcknowledged();
        break;
      }
      if (text === "") continue;
      await this.#execute({ line: index + 1, command: text });
      await this.#run.pause(this.#paceOf(lab.pauses.line));
    }
    await this.#untilAnswered();
    await this.#run.pause(lateOutputMs);
  }

  async #execute(where: Omit<ScriptQuestion, "server">): Promise<void> {
    const { lab } = this.#options;
    const all = wordsOf(where.command);
    const [id = "", verb = "", ...words] = lab.isAddressed
      ? all
      : [`${this.#fleet.all.length}`, ...all];
    const command = ownValue(lab.commands, verb) ??
      (verb.startsWith("crash") ? lab.commands.crash : undefined);
    const [first = "", second = ""] = words;
    if (command === undefined) {
      this.#options.note(`Ignored line ${where.line}, ${quote(where.command)}: unknown command`);
      return;
    }
    switch (command.does) {
      case "start":
        // A failed start ends the script, as in the original master.
        if (!await this.#start(id, command, words)) this.#run.end("script");
        break;
      case "awaitAcknowledgement":
        if (!this.#acknowledged.has(first)) this.#awaited.set(first, id);
        break;
      case "block":
        await this.#untilAnswered();
        this.#blocked.set(`${first} ${second}`, undefined);
        break;
      case "unblock": {
        await this.#untilAnswered();
        const held = this.#blocked.get(`${first} ${second}`);
        this.#blocked.delete(`${first} ${second}`);
        if (held !== undefined) await this.#tellServer(second, held);
        break;
      }
      case "sleep":
        await this.#run.pause(1000 * Number(first));
        break;
      default:
        await this.#send(command, verb, words, { ...where, server: id });
    }
  }

  async #start(
    id: string,
    { program = "process", first = [] }: Extract<LabCommand, { does: "start" }>,
    words: readonly string[],
  ): Promise<boolean> {
    const { lab: { name, pauses } } = this.#options;
    if (this.#fleet.get(id) !== undefined) await this.#run.pause(pauses.restartMs ?? 0);
    const port = Number(words.at(-1));
    const lab = { name, program, args: [...first, id, ...words.slice(0, -1)] };
    const run = this.#run;
    if (!Number.isInteger(port)) {
      run.hindered = true;
      run.fault(`Cannot start server ${id} on port ${quote(words.at(-1) ?? "")}`);
      return false;
    }
    const server = await this.#fleet.start({ kind: "start", box: id, port, lab });
    if (server === undefined) return false;
    const readyAt = run.clock.now() + this.#paceOf(pauses.start);
    await server.endedBefore(readyAt);
    if (await server.reach(readyAt + startGraceMs) === undefined) {
      const problem = `Server ${id} ${server.whyAbsent} after its start${await server.ipv6Hint()}`;
      const output = await server.lastOutput();
      if (!run.signal.aborted) run.fault(output === "" ? problem : `${problem}: ${output}`);
      return false;
    }
    // A server that opened its port late has also started its timers late, so give it more time.
    if (run.clock.now() > readyAt + lateMs) await run.pause(morePauseMs);
    this.#live.add(id);
    this.#coordinator ??= id;
    return true;
  }

  async #send(
    { does, isChange, to, beforeMs = 0 }: SentCommand,
    verb: string,
    words: readonly string[],
    question: ScriptQuestion,
  ): Promise<void> {
    const { command, server: named } = question;
    await this.#untilAcknowledged();
    if (!this.#isAwaiting) await this.#run.pause(beforeMs);
    await this.#untilAnswered();
    const isCoordinators = to === undefined && named.startsWith("-");
    if (isCoordinators) {
      await this.#until(
        () => this.#live.has(this.#coordinator ?? ""),
        () => "there was no coordinator",
      );
    }
    if (this.#run.signal.aborted) return;
    const live = [...this.#live].sort((a, b) => Number(a) - Number(b));
    const server = to?.(live, words) ?? (isCoordinators ? this.#coordinator ?? "" : named);
    if (this.#fleet.get(server) === undefined) {
      this.#options.note(this.#fleet.unknown(server));
      return this.#options.out(unknownServer);
    }
    const text = to === undefined
      ? strip(command.slice(named.length))
      : does === "crash"
      ? verb
      : command;
    if (does === "tell") this.#messages.set(words[0] ?? "", text);
    this.#question = { ...question, server };
    this.#isAwaiting = does === "ask";
    await this.#tellServer(server, text);
    if (does === "crash" && verb !== "crash") this.#crashPending.push(server);
    for (const ended of isChange ? this.#crashPending.splice(0) : []) this.#live.delete(ended);
    if (verb === "crash") this.#live.delete(server);
  }

  async #tellServer(id: string, text: string): Promise<void> {
    const server = this.#fleet.get(id);
    if (server?.conversation === undefined) {
      const why = server?.whyAbsent ?? "was never started";
      return this.#options.note(`Server ${id} ${why}, and was not told ${quote(text)}`);
    }
    await server.conversation.tell(text);
  }

  #receive(server: string, line: string): void {
    const { lab, out } = this.#options;
    const words = wordsOf(line);
    const [first = "", second = ""] = words;
    if (words.length < lab.answerWordsMin) {
      return this.#options.note(
        `Server ${server} said only ${quote(line)}, which the master ignores`,
      );
    }
    const answer = ownValue(lab.answers, first) ?? lab.answers["*"];
    if (answer === undefined) return out(`Invalid Response: ${line}`);
    if (answer.means === "acknowledgement") {
      this.#acknowledged.add(second);
      this.#awaited.delete(second);
      return;
    }
    if (answer.means === "route") return this.#route(words);
    if (answer.means === "coordinator") this.#coordinator = second;
    const rest = strip(line.slice(line.indexOf(first) + first.length));
    if (answer.prints !== undefined) {
      out({ word: second, rest, line }[answer.prints], this.#question);
    }
    this.#isAwaiting = false;
  }

  #route([, , to = "", put = "", ...text]: readonly string[]): void {
    const key = `${put} ${to}`;
    if (this.#blocked.has(key)) this.#blocked.set(key, text.join(" "));
    else void this.#tellServer(to, text.join(" "));
  }

  /** Waits until all awaited messages are acknowledged, and resends them once. */
  async #untilAcknowledged(): Promise<void> {
    if (this.#awaited.size === 0) return;
    const repeatAt = this.#run.clock.now() + repeatMs;
    const isDone = () => this.#awaited.size === 0;
    await until(isDone, repeatAt, poll, this.#run);
    if (this.#options.isSlow) await this.#run.pause(repeatAt - this.#run.clock.now());
    for (const [message, server] of this.#awaited) {
      const text = this.#messages.get(message);
      if (text !== undefined && !server.startsWith("-")) await this.#tellServer(server, text);
    }
    await this.#until(
      isDone,
      () => `message ${[...this.#awaited.keys()].join(", ")} was not acknowledged`,
    );
  }

  async #untilAnswered(): Promise<void> {
    const { line, command, server = "" } = this.#question ?? {};
    const sent = () => this.#fleet.get(server)?.takeIncomplete() ?? "";
    await this.#until(
      () => !this.#isAwaiting,
      () => `server ${server} had not answered ${command} in line ${line}${sent()}`,
    );
  }

  /** Waits for a condition. Ends the script if that takes too long. */
  async #until(holds: () => boolean, otherwise: () => string): Promise<void> {
    const { answerMsMax = Infinity } = this.#options;
    const deadline = this.#run.clock.now() + answerMsMax;
    if (await until(holds, deadline, poll, this.#run)) return;
    if (!this.#run.signal.aborted) this.#end(`After ${answerMsMax / 1000} s, ${otherwise()}`);
  }

  #end(why: string): void {
    if (this.#run.signal.aborted) return;
    this.#run.fault(why);
    this.#run.end("timeout");
  }

  #paceOf([quickMs, slowMs]: readonly [number, number]): number {
    return this.#options.isSlow ? slowMs : quickMs;
  }
}
