// Runs a box as a child of this process. It ends when its control pipe closes, which also happens
// when this process is killed.

import { drainMsMax } from "../../core/host/drain.ts";
import { foldMsMax } from "../../core/host/fold_records.ts";
import type { GridNews } from "../../admin/change/stage_driver.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { BoxId } from "../../core/id.ts";
import type { BoxStarter } from "../../box/devices/processes.ts";
import { type ParsedArguments, passFlags } from "../shell/command.ts";
import { childDebugger } from "../../box/debugger.ts";
import { printRaw } from "../shell/output.ts";
import { readLogFormat } from "../shell/log.ts";
import { passSandbox } from "../grid/sandbox.ts";
import { selfCommand } from "../shell/self.ts";
import { type Control, formatControl, readLines } from "../shell/terminal.ts";
import { unlessThrown } from "../../core/error.ts";

/** How long a box may take to end before it is killed. */
export const boxEndMsMax = 3000;

/** A box that this process has started. */
export interface ChildBox {
  readonly box: BoxId;
  readonly process: Deno.ChildProcess;
  readonly control: WritableStreamDefaultWriter<Uint8Array>;
  /** Resolves when all of the child's output has been shown. */
  readonly logged: Promise<unknown>;
  /** Waits for the box's running activities to end. The box keeps serving its groups. */
  drain(): Promise<void>;
  /** Has the box replace its records by a snapshot. Resolves to whether it has. */
  fold(): Promise<boolean>;
}

/**
 * The prefix of lines on standard error that are meant for the parent. Log lines never contain a
 * control character.
 */
const parentLinePrefix = "\x1eovid ";

/** Tells the process that has started this box which boxes the grid needs. */
export function tellParent(news: GridNews): void {
  printRaw(parentLinePrefix + JSON.stringify(news), "error");
}

/** Tells the parent that this box must be drained before it ends, or that it has been drained. */
export function tellParentOfDrain(state: "needed" | "done"): void {
  printRaw(`${parentLinePrefix}drain ${state}`, "error");
}

/** Tells the parent whether the snapshot that it has asked for was written. */
export function tellParentOfFold(isDone: boolean): void {
  printRaw(`${parentLinePrefix}fold ${isDone ? "done" : "failed"}`, "error");
}

function newsIn(line: string): GridNews | undefined {
  // A plugin may print anything, so a line with the prefix may still be invalid.
  const parse = () =>
    line.startsWith(parentLinePrefix) && JSON.parse(line.slice(parentLinePrefix.length));
  const news = unlessThrown(parse);
  return Array.isArray(fieldsOf(news).boxes) ? news : undefined;
}

/**
 * Starts a box of the grid in file `path`. Each line of its log goes to standard error, or to
 * `screen`, after `prefix`.
 */
export function startChild(
  path: string,
  box: BoxId,
  flags: readonly string[],
  prefix: string,
  screen?: PromptScreen,
  onNews?: (news: GridNews) => void,
): ChildBox {
  const { command, args } = selfCommand(["box", path, box, "--supervised", ...flags]);
  const process = new Deno.Command(command, {
    args,
    env: childDebugger("--inspect=127.0.0.1:0"),
    stdin: "piped",
    stdout: screen === undefined ? "inherit" : "piped",
    stderr: "piped",
  }).spawn();
  const log = screen?.log ?? ((line: string) => printRaw(line, "error"));
  const control = process.stdin.getWriter();
  /** Writes a control line, and waits for `answer`. Undefined if the box ends or the time runs out first. */
  async function ask<T>(line: Control, answer: Promise<T>, msMax: number): Promise<T | undefined> {
    // The write fails if the box has already ended.
    control.write(new TextEncoder().encode(formatControl(line))).catch(() => {});
    const late = Promise.withResolvers<undefined>();
    const timer = setTimeout(() => late.resolve(undefined), msMax);
    return await Promise.race([answer, late.promise, process.status.then(() => undefined)])
      .finally(() => clearTimeout(timer));
  }
  let drained: PromiseWithResolvers<void> | undefined;
  let folded: PromiseWithResolvers<boolean> | undefined;
  return {
    box,
    process,
    control,
    async drain() {
      if (drained !== undefined) await ask({ drain: true }, drained.promise, drainMsMax);
    },
    async fold() {
      folded = Promise.withResolvers();
      return await ask({ fold: true }, folded.promise, foldMsMax) ?? false;
    },
    logged: Promise.all([
      forEach(readLines(process.stderr), (line) => {
        const news = newsIn(line);
        if (news !== undefined) onNews?.(news);
        else if (line === `${parentLinePrefix}drain needed`) drained = Promise.withResolvers();
        else if (line === `${parentLinePrefix}drain done`) drained?.resolve();
        else if (line === `${parentLinePrefix}fold done`) folded?.resolve(true);
        else if (line === `${parentLinePrefix}fold failed`) folded?.resolve(false);
        else log(prefix + line);
      }),
      screen && forEach(process.stdout.pipeThrough(new TextDecoderStream()), screen.print),
    ]),
  };
}

async function forEach(texts: AsyncIterable<string>, take: (text: string) => void): Promise<void> {
  for await (const text of texts) take(text);
}

/** Ends a box gracefully, or kills it if that takes too long. */
export async function stopChild({ process, control, logged }: ChildBox): Promise<void> {
  await control.close().catch(() => {});
  const timer = setTimeout(() => kill(process), boxEndMsMax);
  await process.status;
  clearTimeout(timer);
  await logged;
}

/** Kills a process, unless it has already ended. */
const kill = (process: Deno.ChildProcess): void => unlessThrown(() => process.kill("SIGKILL"));

/** The flags with and without a value that each box gets from its parent. */
const inherited = {
  values: [
    "port-offset",
    "at",
    "gateway-host",
    "gobby-gateway-host",
    "plugins",
    "drop-lost",
    "log-format",
  ],
  switches: ["debug", "insecure", "watch"],
};

/** The flags of `call` that a child gets: the inherited ones, and those named in `more`. */
export function passOn(call: ParsedArguments, more: readonly string[]): string[] {
  const flags = [...inherited.values, ...more, ...inherited.switches];
  return [...passFlags(call, flags), ...passSandbox(call)];
}

/** Starts boxes on behalf of a box's agents, with the flags that the box itself got in `call`. */
export function starterOf(path: string, call: ParsedArguments): BoxStarter {
  const flags = passOn(call, []);
  return {
    start(box, { loss }) {
      const prefix = readLogFormat(call) === "json" ? "" : `${box} | `;
      const child = startChild(path, box, [...flags, `--loss=${loss}`], prefix);
      // Close the pipe of a box that has ended.
      child.process.status.then(() => child.control.close()).catch(() => {});
      return {
        ended: child.process.status.then(({ code, signal }) => signal === null ? code : null),
        kill: () => kill(child.process),
        stop: () => stopChild(child),
      };
    },
  };
}

/** A terminal at which an agent awaits lines while boxes log. Log lines go above the prompt. */
export class PromptScreen {
  readonly #write: (text: string) => void;
  /** What the agent has printed since its last line feed. */
  #prompt = "";

  constructor(write: (text: string) => void) {
    this.#write = write;
  }

  readonly print = (text: string): void => {
    this.#write(text);
    this.#prompt = (this.#prompt + text).replace(/^.*\n/s, "");
  };

  /** Prints a log line, and the prompt again. */
  readonly log = (line: string): void => {
    const clear = this.#prompt === "" ? "" : "\r\x1b[K";
    this.#write(`${clear}${line}\n${this.#prompt}`);
  };

  answered(): void {
    this.#prompt = "";
  }
}
