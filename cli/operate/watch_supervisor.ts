// What `ovid watch --control` does to the processes of boxes.

import type { StartedBox } from "../../box/devices/processes.ts";
import { messageOf } from "../../core/error.ts";
import type { BoxId } from "../../core/id.ts";
import type { LiveEvent } from "../../web/viewer/live.ts";
import { starterOf } from "../box/child_box.ts";
import type { ParsedArguments } from "../shell/command.ts";
import { systemHas } from "../../box/system.ts";

const signals = { kill: "SIGKILL", pause: "SIGSTOP", resume: "SIGCONT" } as const;

/** How long the answer to a start waits for the box, in case it fails. */
const startMsMax = 20_000;

/** Kills, pauses and starts the boxes of a grid on this machine, for the page of `ovid watch`. */
export class BoxSupervisor implements AsyncDisposable {
  readonly #starter: ReturnType<typeof starterOf>;
  /** The process id of each box that is connected or paused. */
  readonly #processes = new Map<BoxId, number>();
  readonly #paused = new Set<BoxId>();
  readonly #started = new Map<BoxId, StartedBox>();
  /** For each box that is starting, the function to call once it is up. */
  readonly #awaited = new Map<BoxId, () => void>();
  readonly #followers = new Set<(told: LiveEvent) => void>();

  constructor(path: string, call: ParsedArguments) {
    this.#starter = starterOf(path, call);
  }

  /** Records the process id that a box has reported. */
  recordProcess(box: BoxId, process: number): void {
    this.#processes.set(box, process);
    this.#awaited.get(box)?.();
  }

  /** Forgets the process id of a box whose link is down. */
  forgetProcess(box: BoxId): void {
    // If the box has exited, the system may reuse its id. A paused box still has its id.
    if (!this.#paused.has(box)) this.#processes.delete(box);
  }

  /** Reports the boxes that are paused, and then each later pause and resumption. */
  follow(tell: (told: LiveEvent) => void): Disposable {
    this.#followers.add(tell);
    for (const box of this.#paused) tell({ kind: "pause", box, at: Date.now() });
    return { [Symbol.dispose]: () => this.#followers.delete(tell) };
  }

  /** Starts, kills, pauses or resumes a box. Returns the reason if it cannot. */
  async act(act: string, box: BoxId): Promise<string | undefined> {
    try {
      if (act === "start") return await this.#start(box);
      if (act !== "kill" && act !== "pause" && act !== "resume") return `Cannot ${act} a box`;
      if (act !== "kill" && !systemHas.signals) return `Cannot ${act} a box on Windows; use WSL`;
      const process = this.#processes.get(box);
      if (process === undefined) {
        return `Cannot ${act} ${box}: it does not answer, or runs elsewhere`;
      }
      Deno.kill(process, signals[act]);
      // The system may reuse the id of a killed process.
      if (act === "kill") this.#processes.delete(box);
    } catch (error) {
      return `Cannot ${act} ${box}: ${messageOf(error)}`;
    }
    if (act === "pause") this.#paused.add(box);
    else if (!this.#paused.delete(box)) return undefined;
    const kind = act === "pause" ? "pause" : "resume";
    for (const tell of this.#followers) tell({ kind, box, at: Date.now() });
    return undefined;
  }

  async #start(box: BoxId): Promise<string | undefined> {
    if (this.#started.has(box)) return `${box} is starting`;
    const started = this.#starter.start(box, { loss: 0 });
    this.#started.set(box, started);
    started.ended.then(() => this.#started.delete(box));
    const up = Promise.withResolvers<void>();
    this.#awaited.set(box, up.resolve);
    const timer = setTimeout(up.resolve, startMsMax);
    const hasEnded = await Promise.race([up.promise, started.ended.then(() => true)]);
    clearTimeout(timer);
    this.#awaited.delete(box);
    return hasEnded ? `Cannot start ${box}: the terminal of ovid watch has the reason` : undefined;
  }

  /** Resumes the paused boxes, and stops those that this supervisor has started. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const box of this.#paused) await this.act("resume", box);
    await Promise.all(Array.from(this.#started.values(), (started) => started.stop()));
  }
}
