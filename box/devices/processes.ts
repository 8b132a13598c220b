// The device `process`: lets agents start other boxes of the same grid, each as a process of its own.

import type { ProcessEvent, ProcessOutput } from "../../core/contract/devices.ts";
import { messageOf } from "../../core/error.ts";
import type { AgentId, BoxId } from "../../core/id.ts";

/** How to start a box on this machine. */
export interface BoxStarter {
  /**
   * Starts a box of the same grid, which loses messages between agents with the probability `loss`.
   *
   * @throws {Error} if the process cannot be started.
   */
  start(box: BoxId, options: { readonly loss: number }): StartedBox;
}

/** A box that an agent started. */
export interface StartedBox {
  /** Its exit code when it has ended; null if a signal ended it. */
  readonly ended: Promise<number | null>;
  /** Kills the box at once. */
  kill(): void;
  /** Ends the box gracefully, or kills it if that takes too long; resolves when it has ended. */
  stop(): Promise<unknown>;
}

export interface ProcessesOptions {
  readonly self: BoxId;
  /** All boxes that the grid has now. */
  readonly boxes: () => readonly BoxId[];
  /** Starts other boxes. Undefined if this box cannot, as inside a program. */
  readonly starter: BoxStarter | undefined;
  readonly event: (agent: AgentId, event: ProcessEvent) => void;
  /** Called when an agent wants its own box to end. */
  readonly end: () => void;
}

/** The boxes that the agents of one box have started. */
export class Processes {
  readonly #options: ProcessesOptions;
  readonly #started = new Map<string, StartedBox>();

  constructor(options: ProcessesOptions) {
    this.#options = options;
  }

  takeOutput(agent: AgentId, output: ProcessOutput): void {
    if (output.type === "end") return this.#options.end();
    const problem = output.type === "start"
      ? this.#start(agent, output.box, output.loss)
      : this.#kill(output.box);
    if (problem === undefined) return;
    this.#options.event(agent, { type: "failed", box: output.box, reason: problem });
  }

  /** Ends all boxes that were started here. */
  async close(): Promise<void> {
    await Promise.all(Array.from(this.#started.values(), (started) => started.stop()));
  }

  /** Returns why the box was not started; undefined if it was. */
  #start(agent: AgentId, name: string, loss: number): string | undefined {
    const { self, boxes, starter, event } = this.#options;
    const box = boxes().find((each) => each === name);
    if (starter === undefined) return "this box starts no others";
    if (box === undefined) return `expected one of ${boxes().join(", ")}`;
    if (box === self) return "it is this very box";
    if (this.#started.has(box)) return "it runs already";
    let started: StartedBox;
    try {
      started = starter.start(box, { loss });
    } catch (error) {
      return messageOf(error);
    }
    this.#started.set(box, started);
    event(agent, { type: "started", box });
    started.ended.then((code) => {
      this.#started.delete(box);
      event(agent, { type: "exited", box, code });
    });
    return undefined;
  }

  #kill(name: string): string | undefined {
    const started = this.#started.get(name);
    if (started === undefined) return "it was not started from here, or has ended";
    started.kill();
  }
}
