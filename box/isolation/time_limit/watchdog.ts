// Notices a call of a user's code that does not return, in a box or in a simulation. Each call writes a few words into shared
// memory, and a second thread looks at them. That thread cannot interrupt the call, so it ends or replaces the process.

import { keyLengthMax } from "../../../core/contract/time_limit.ts";
import { debuggerUrl } from "../../debugger.ts";
import { outOfSpaceCodes } from "../../journal/files.ts";
import { type ProcessControl, startThread } from "../thread.ts";

/** A function that is watched. */
interface Subject {
  /** Names the function in a message. */
  readonly text: string;
  /** The time limit of one call. */
  readonly ms: number;
  /** The fields that a restarted process gets, beside `key`, `id` and `cause`. */
  readonly report?: object;
}

type Command = { readonly command: string; readonly args: readonly string[] };

/** How the process is replaced. */
interface RestartOptions {
  /**
   * The command that starts the program: `self` while its executable's `ctime` is `changedAt`, and `unpacked` after
   * that.
   */
  readonly program: { self: Command; changedAt: number | undefined; unpacked: Command };
  /** The variables that give the new process all reports as JSON, and the path of `file`. */
  readonly variables: { readonly reports: string; readonly file: string };
  /** The reports of earlier restarts. */
  readonly reports: readonly object[];
  /** The file for the value of {@linkcode Watchdog.passOn}, in V8's serialization. */
  readonly file: string;
}

interface WatchdogOptions {
  /** The exit code after a call has passed its limit. */
  readonly exitCode: number;
  /** If set, the process is replaced instead of ended, also when the heap fills during a call. */
  readonly restart?: RestartOptions;
  /** How long a call may run before a warning names it. */
  readonly warningMs?: number;
  /** The exit codes for signals, if the process listens for them. During a call, the second thread ends it. */
  readonly signalCodes?: { readonly SIGINT: number; readonly SIGTERM: number };
}

/**
 * The indexes of the shared words. `subject` is 0 between calls, `id` is 0 without an id, and `keyLength` is -1 without
 * a key. The second thread writes that call `seen` has run for `seenMs`.
 */
const at = {
  subject: 0,
  calls: 1,
  hasDebugger: 2,
  seen: 3,
  seenMs: 4,
  id: 5,
  keyLength: 6,
  key: 7,
} as const;

export class Watchdog {
  readonly #options: WatchdogOptions;
  readonly #shared = new Int32Array(new SharedArrayBuffer(4 * (at.key + keyLengthMax)));
  #thread: Worker | undefined;
  #subjects = 0;
  #calls = 0;
  #key: string | undefined = "";
  #state: object | undefined;

  constructor(options: WatchdogOptions) {
    this.#options = options;
  }

  /**
   * Starts the thread, unless it runs. It also sees a call that begins before it is ready. The first call does this, since
   * loading Node's library would slow the start of a box.
   */
  start(): Worker {
    if (this.#thread !== undefined) return this.#thread;
    const shared = this.#shared;
    const noteDebugger = () => shared[at.hasDebugger] = Number(debuggerUrl() !== undefined);
    noteDebugger();
    Deno.unrefTimer(Number(setInterval(noteDebugger, 1000)));
    const input = { ...this.#options, shared, at, outOfSpaceCodes, state: this.#state };
    return this.#thread = startThread(watch, input).worker;
  }

  /** Sets the value that a restarted process gets. */
  passOn(state: object): void {
    this.#state = state;
    this.#thread?.postMessage({ state });
  }

  /** Returns the number by which {@linkcode begin} names a subject. */
  register(subject: Subject): number {
    this.start().postMessage({ subject });
    return ++this.#subjects;
  }

  /** Marks the start of a call. Returns the subject of the enclosing call, for {@linkcode end}. */
  begin(subject: number, key?: string, id = 0): number {
    const shared = this.#shared;
    const outer = shared[at.subject] ?? 0;
    if (key !== this.#key) {
      this.#key = key;
      const length = shared[at.keyLength] = Math.min(key?.length ?? -1, keyLengthMax);
      for (let index = 0; index < length; index++) {
        shared[at.key + index] = key?.charCodeAt(index) ?? 0;
      }
    }
    // Plain writes cost less than atomic ones, and the thread acts only on what it has seen twice.
    shared[at.id] = id;
    shared[at.calls] = ++this.#calls;
    shared[at.subject] = subject;
    return outer;
  }

  /** Marks the end of a call. Returns an upper bound of its duration, or 0, without reading a clock. */
  end(outer = 0): number {
    const shared = this.#shared;
    shared[at.subject] = outer;
    return shared[at.seen] === shared[at.calls] ? shared[at.seenMs] ?? 0 : 0;
  }
}

interface ThreadInput extends WatchdogOptions {
  readonly shared: Int32Array;
  readonly at: typeof at;
  readonly outOfSpaceCodes: readonly string[];
  readonly state: object | undefined;
}

/** The watchdog's loop. It runs in the second thread, and so uses nothing outside of itself. */
function watch({ exit, replace, onFatalError }: ProcessControl, input: ThreadInput): void {
  const { shared, at, outOfSpaceCodes, signalCodes, exitCode, restart, warningMs = Infinity } =
    input;
  const tickMs = 100;
  const subjects: Subject[] = [];
  let { state } = input;
  addEventListener("message", (event) => {
    const { data } = event as MessageEvent;
    if (data.subject) subjects.push(data.subject);
    else state = data.state;
  });
  const read = (place: number) => Atomics.load(shared, place);
  const isRunning = (call: number) => read(at.subject) !== 0 && read(at.calls) === call;

  function attempt<T>(act: () => T): T | undefined {
    try {
      return act();
    } catch {
      return undefined;
    }
  }

  function processorMs(): number {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  }

  /** Whether the main thread is asleep, as opposed to waiting for a processor or a disk. Linux only. */
  function isAsleep(): boolean {
    const status = attempt(() => Deno.readTextFileSync("/proc/self/status"));
    return status?.includes("\nState:\tS") ?? false;
  }

  function say({ text }: Subject, ms: number): void {
    console.error(
      `ovid: ${text} has not returned for ${ms / 1000} s, expected it to return at once; ` +
        "a handler cannot wait, but ctx.setTimer calls another one later",
    );
  }

  /**
   * Restarts the process in place, so that it keeps its id and needs no supervisor. Returns only on failure: "full" if
   * no disk has room for the state.
   */
  function restartAfter({ report }: Subject, cause?: "memory"): "full" | undefined {
    if (restart === undefined) return;
    const { program: { self, changedAt, unpacked }, variables, reports, file } = restart;
    const end = at.key + read(at.keyLength);
    const key = end < at.key ? undefined : String.fromCharCode(...shared.subarray(at.key, end));
    const latest = { ...report, key, id: read(at.id) || undefined, cause };
    if (state !== undefined) {
      const path = saveState(file);
      if (path === undefined) return "full";
      Deno.env.set(variables.file, path);
    }
    Deno.env.set(variables.reports, JSON.stringify([...reports, latest]));
    const isUnchanged = attempt(() => Deno.statSync(self.command).ctime?.getTime()) === changedAt;
    const { command, args } = isUnchanged ? self : unpacked;
    replace([command, ...args]);
  }

  /** Writes the state to `file`, or else to a temporary file. Returns the path; undefined for a full disk. */
  function saveState(file: string): string | undefined {
    const bytes = process.getBuiltinModule("node:v8").serialize(state);
    const write = (path: string) => {
      try {
        Deno.writeFileSync(path, bytes, { mode: 0o600 });
        return path;
      } catch (error) {
        attempt(() => Deno.removeSync(path));
        throw error;
      }
    };
    try {
      return write(file);
    } catch (error) {
      const path = attempt(() => write(Deno.makeTempFileSync()));
      const isFull = error instanceof Error && "code" in error &&
        outOfSpaceCodes.includes(String(error.code));
      if (path !== undefined || isFull) return path;
      throw error;
    }
  }

  function restartAfterFullHeap(): void {
    const subject = subjects[read(at.subject) - 1];
    if (subject !== undefined) restartAfter(subject, "memory");
  }

  if (restart !== undefined) attempt(() => onFatalError(restartAfterFullHeap));

  const newCall = () => ({
    number: read(at.calls),
    seenAt: performance.now(),
    since: processorMs(),
    ms: 0,
    sleptMs: 0,
    /** The `ms` at which a restart that has found the disk full is tried again. */
    retryMs: 0,
  });
  let call = newCall();
  setInterval(() => {
    const subject = subjects[read(at.subject) - 1];
    if (!subject || !isRunning(call.number) || read(at.hasDebugger)) return void (call = newCall());
    // The limit counts ticks, so time in which the process was suspended does not count.
    call.ms += tickMs;
    // The call has begun up to a tick before it was first seen, and may end just before the next.
    Atomics.store(shared, at.seenMs, performance.now() - call.seenAt + 2 * tickMs);
    Atomics.store(shared, at.seen, call.number);
    if (isAsleep()) call.sleptMs += tickMs;
    // With less than a quarter of a processor, a call gets more time in proportion.
    const spentMs = Math.min(call.ms, 4 * (processorMs() - call.since) + call.sleptMs);
    if (spentMs < subject.ms) return call.ms === warningMs ? say(subject, warningMs) : undefined;
    if (call.ms < call.retryMs) return;
    if (attempt(() => restartAfter(subject)) !== "full") {
      say(subject, subject.ms);
      return exit(exitCode);
    }
    // A box does not start on a full disk either, so an exit would gain nothing.
    if (call.retryMs === 0) {
      console.error(
        `ovid: ${subject.text} has not returned for ${
          subject.ms / 1000
        } s, and the disk is full: ` +
          "the box restarts once there is room",
      );
    }
    call.retryMs = call.ms + 1000;
  }, tickMs);

  if (signalCodes === undefined) return;
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    Deno.addSignalListener(signal, () => {
      const number = read(at.calls);
      setTimeout(() => isRunning(number) && exit(signalCodes[signal]), 2000);
    });
  }
}
