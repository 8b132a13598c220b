// The state of one run of a script, shared by its master and servers: its clock, its faults, and
// how it ended.

import type { Clock } from "../transport/clock.ts";
import { pause } from "../transport/pause.ts";
import { type ServerPlatform, thisMachine } from "./platform.ts";
import { either } from "./wait.ts";

/** The original master's time limit for a script. */
export const timeoutMsDefault = 120_000;

export interface ScriptRunOptions {
  /** Default: this machine. */
  readonly platform?: ServerPlatform | undefined;
  /**
   * Writes a line of standard output, which matches the original master's byte for byte. `question`
   * is the command that the line answers.
   */
  readonly out: (line: string, question?: ScriptQuestion) => void;
  /** Writes a line to standard error. */
  readonly note: (line: string) => void;
  /** The time limit for the whole script; two minutes by default. */
  readonly timeoutMs?: number | undefined;
  /** Also ends a script when a server takes longer than this to answer; no limit by default. */
  readonly answerMsMax?: number | undefined;
  readonly signal?: AbortSignal;
}

/** A command of a script that a server must answer. */
export interface ScriptQuestion {
  /** The command's line number, from 1. */
  readonly line: number;
  readonly command: string;
  /** The server, as the script names it. */
  readonly server: string;
}

export interface ScriptResult {
  /** What ended the run: the end of the script, the time limit, or the signal. */
  readonly ended: "script" | "timeout" | "signal";
  /**
   * 0 if all went well, 1 if something was wrong, 124 after the time limit, 130 after the signal.
   */
  readonly exitCode: number;
  /**
   * Whether this machine kept a server from starting, so that the run says nothing about the
   * servers.
   */
  readonly hindered: boolean;
  /** The problems that would have crashed or hung the original master. */
  readonly faults: readonly string[];
  /** The end of each server's standard error, below a heading, unless a fault quotes it. */
  readonly errorOutputs: readonly string[];
}

export class ScriptRun {
  readonly platform: ServerPlatform;
  readonly clock: Clock;
  /** Aborts when the run is over. */
  readonly signal: AbortSignal;
  hindered = false;
  readonly #options: ScriptRunOptions;
  readonly #over = new AbortController();
  readonly #faults: string[] = [];
  readonly #errorOutputs = new Set<string>();
  #ended: ScriptResult["ended"] = "script";
  #isFlawed = false;

  constructor(options: ScriptRunOptions) {
    this.#options = options;
    this.platform = options.platform ?? thisMachine;
    this.clock = this.platform.clock;
    this.signal = either(this.#over.signal, options.signal);
  }

  async pause(ms: number): Promise<void> {
    if (ms > 0) await pause(ms, this.signal, this.clock);
  }

  /** Notes a mistake after which the original master continued. */
  mistake(text: string): void {
    this.#isFlawed = true;
    this.#options.note(text);
  }

  /** Notes what would have crashed or hung the original master. A test with a fault cannot pass. */
  fault(text: string): void {
    this.#faults.push(text);
    this.mistake(text);
  }

  /** Keeps the end of a server's standard error for the report of a failure. */
  keepErrorOutput(title: string, output: string): void {
    const indented = output.replaceAll(/^/gm, "  ");
    const isQuoted = this.#faults.some((fault) =>
      fault.includes(title) && (fault.endsWith(output) || fault.endsWith(indented))
    );
    if (output === "" || isQuoted) return;
    this.#errorOutputs.add(`${title} wrote to standard error:\n${indented}`);
  }

  end(how: "script" | "timeout"): void {
    if (!this.signal.aborted) this.#ended = how;
    this.#over.abort();
  }

  get outcome(): ScriptResult {
    const ended = this.#options.signal?.aborted ? "signal" : this.#ended;
    const exitCode = { script: this.#isFlawed ? 1 : 0, timeout: 124, signal: 130 }[ended];
    const errorOutputs = [...this.#errorOutputs];
    return { ended, exitCode, hindered: this.hindered, faults: this.#faults, errorOutputs };
  }
}
