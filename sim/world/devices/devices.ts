// The simulated devices of all boxes: the lines that agents have printed, and the files they have written. Devices are
// outside the boxes, like a person at a terminal: printed lines survive a crash.

import type { Output } from "../../../core/messages/envelope.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { formatMs } from "../event.ts";
import type { ProcessEvent } from "../../../core/contract/devices.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import type { HttpWorld } from "./http.ts";

/** Collects what agents output to their devices. */
export class Devices {
  readonly #printed = new Map<AgentId, string[]>();
  readonly #files = new Map<BoxId, Map<string, string>>();

  take(nowUs: number, box: BoxId, { agent, output: { device, output } }: Output): void {
    // The world handles boxes, http.ts requests, and activities.ts attempts.
    if (device === "process" || device === "http" || device === "activity") return;
    if (device === "file") {
      const files = this.#files.getOrInsertComputed(box, () => new Map());
      if (output.type === "write") {
        files.set(output.path, output.lines.map((line) => `${line}\n`).join(""));
      } else {
        // Virtual time replaces the date, which would differ from run to run.
        const stamp = output.stamp ? `${formatMs(nowUs)} ` : "";
        files.set(output.path, `${files.get(output.path) ?? ""}${stamp}${output.text}\n`);
      }
      return;
    }
    // Prompts are for people, and a simulation has none.
    if (output.type === "prompt") return;
    this.#printed.getOrInsertComputed(agent, () => []).push(output.text);
  }

  /** The lines that an agent has printed, oldest first. */
  printed(agent: AgentId): readonly string[] {
    return this.#printed.get(agent) ?? [];
  }

  /** The text of a file below the data folder of a box; undefined if it was never written. */
  file(box: BoxId, path: string): string | undefined {
    return this.#files.get(box)?.get(path);
  }

  /** Removes the files of a box whose disk is lost. */
  lose(box: BoxId): void {
    this.#files.delete(box);
  }
}

interface ProcessWorld extends HttpWorld {
  readonly grid: Grid;
  crash(box: string): void;
}

/** What the device does to the boxes of its world. */
interface ProcessActs {
  readonly start: (box: BoxId, loss: number) => void;
  readonly end: (box: BoxId) => void;
}

/**
 * The device `process`: agents start and kill boxes of the world. Boxes that an agent has started go down with its box,
 * as child processes do with their parent.
 */
export class Processes {
  readonly #world: ProcessWorld;
  readonly #acts: ProcessActs;
  /** By box that runs: the agent that has started it, and the box of that agent. */
  readonly #parents = new Map<BoxId, { readonly agent: AgentId; readonly box: BoxId }>();

  constructor(world: ProcessWorld, acts: ProcessActs) {
    this.#world = world;
    this.#acts = acts;
    // When the current step is over.
    const soon = (act: () => void) => world.at(world.now, act);
    world.observe((event) => {
      if (event.kind === "crash") soon(() => this.#crashed(event.box));
      else if (event.kind === "output" && event.output.output.device === "process") {
        soon(() => this.#onOutput(event.box, event.output));
      }
    });
  }

  #deliverEvent(agent: AgentId, event: ProcessEvent): void {
    this.#world.tell(agent, { device: "process", event });
  }

  #onOutput(from: BoxId, { agent, output: { device, output } }: Output): void {
    if (device !== "process") return;
    const world = this.#world;
    const { boxes } = world.grid;
    if (output.type === "end") return world.isUp(from) ? this.#acts.end(from) : undefined;
    const box = boxes.find((each) => each === output.box);
    const fail = (reason: string) =>
      this.#deliverEvent(agent, { type: "failed", box: output.box, reason });
    if (box === undefined) return fail(`expected one of ${boxes.join(", ")}`);
    if (output.type !== "start") {
      if (!this.#parents.has(box)) return fail("it was not started from here, or has ended");
      return world.crash(box);
    }
    if (world.isUp(box)) return fail("it runs already");
    // Its parent went down before the start was carried out.
    if (!world.isUp(from)) return;
    this.#parents.set(box, { agent, box: from });
    this.#acts.start(box, output.loss);
    this.#deliverEvent(agent, { type: "started", box });
  }

  #crashed(ended: BoxId): void {
    const world = this.#world;
    const parent = this.#parents.get(ended);
    this.#parents.delete(ended);
    if (parent !== undefined) {
      this.#deliverEvent(parent.agent, { type: "exited", box: ended, code: null });
    }
    for (const [box, { box: home }] of this.#parents) {
      if (home === ended && world.isUp(box)) world.crash(box);
    }
  }
}
