// Restarts a box whose thread is blocked by a call that cannot be interrupted. Each call writes its name into shared
// memory, which a second thread looks at. The process replaces itself, so it keeps its id and needs no supervisor.

import { keyLengthMax, type LimitedCall } from "../../core/contract/time_limit.ts";
import { selfCommand } from "../shell/self.ts";
import { startThread } from "../shell/thread.ts";

/** The variable that tells the new process which call has not returned, as JSON. */
export const overrunVariable = "OVID_OVERRUN";

/** The room for each of agent, kind, name and key: its length plus 1, or 0 if it is missing, and its characters. */
const textRoom = 512;

interface Shared {
  /** The limit of the running call, or 0; and how many calls have begun. */
  readonly numbers: Int32Array;
  readonly texts: Uint16Array;
  readonly variable: string;
  readonly words: readonly string[];
}

export class Watchdog {
  readonly #numbers = new Int32Array(new SharedArrayBuffer(8));
  readonly #texts = new Uint16Array(new SharedArrayBuffer(2 * 4 * textRoom));
  readonly #written: (string | undefined)[] = [];
  #calls = 0;
  #thread: "none" | "starting" | "watching" = "none";

  /** Returns whether the call is watched. The first one only starts the thread, which most boxes never need. */
  begin(agent: string, ms: number, { kind, name, key }: LimitedCall): boolean {
    if (this.#thread === "none") void this.#start();
    if (this.#thread !== "watching") return false;
    this.#write(0, agent);
    this.#write(1, kind);
    this.#write(2, name);
    this.#write(3, key?.slice(0, keyLengthMax));
    // Plain writes cost less than atomic ones, and the thread acts only on what it has seen for many ticks.
    this.#numbers[1] = ++this.#calls;
    this.#numbers[0] = ms;
    return true;
  }

  end(): void {
    this.#numbers[0] = 0;
  }

  #write(place: number, text: string | undefined): void {
    if (this.#written[place] === text) return;
    this.#written[place] = text;
    const at = place * textRoom;
    const length = Math.min(text?.length ?? -1, textRoom - 1);
    this.#texts[at] = length + 1;
    for (let index = 0; index < length; index++) {
      this.#texts[at + 1 + index] = text?.charCodeAt(index) ?? 0;
    }
  }

  async #start(): Promise<void> {
    this.#thread = "starting";
    const { command, args } = selfCommand(Deno.args.filter((word) => word !== "--new"));
    const [numbers, texts, words] = [this.#numbers, this.#texts, [command, ...args]];
    await startThread(watch, { numbers, texts, variable: overrunVariable, words });
    this.#thread = "watching";
  }
}

/** Runs in the thread. */
function watch(exit: (code: number) => void, { numbers, texts, variable, words }: Shared): void {
  const tickMs = 100;
  const processorMs = () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  };
  const restart = (ms: number) => {
    const [agent, kind, name, key] = [0, 1, 2, 3].map((place) => {
      const [end = 0, ...codes] = texts.subarray(place * texts.length / 4);
      return end === 0 ? undefined : String.fromCharCode(...codes.slice(0, end - 1));
    });
    const overrun = JSON.stringify({ agent, kind, name, key, ms });
    try {
      Deno.env.set(variable, overrun);
      const bytes = words.map((word) => new TextEncoder().encode(`${word}\0`));
      const addresses = bytes.map((each) => Deno.UnsafePointer.value(Deno.UnsafePointer.of(each)));
      const execv = { parameters: ["buffer", "buffer"], result: "i32" } as const;
      Deno.dlopen(Deno.build.os === "darwin" ? "libSystem.dylib" : "libc.so.6", { execv })
        .symbols.execv(bytes[0] ?? null, new BigUint64Array([...addresses, 0n]));
    } finally {
      // deno-lint-ignore ovid/escaped -- This thread imports nothing, and the text is JSON.
      console.error(`ovid: this box must end, since a call did not return: ${overrun}`);
      exit(1);
    }
  };
  let [last, ticks, usedMs] = [0, 0, processorMs()];
  setInterval(() => {
    const [ms, count, before] = [Atomics.load(numbers, 0), Atomics.load(numbers, 1), usedMs];
    usedMs = processorMs();
    if (ms === 0 || count !== last) [last, ticks] = [count, 0];
    // Only ticks in which the process has computed count: not while it is suspended, in a debugger, or waits for a disk.
    else if (usedMs - before >= tickMs / 20 && ++ticks * tickMs >= ms) restart(ms);
  }, tickMs);
}
