// The simulated devices of all boxes: the lines that agents have printed, and the files they have
// written. Devices are outside the boxes, like a person at a terminal: printed lines survive a
// crash.

import type { Output } from "../../../core/messages/envelope.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { formatMs } from "../event.ts";
import type { ProcessEvent, ProcessOutput } from "../../../core/contract/devices.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import type { HttpWorld } from "./http.ts";

/** Collects what agents output to their devices. */
export class SimulatedDevices {
  readonly #printed = new Map<AgentId, string[]>();
  readonly #files = new Map<BoxId, Map<string, string>>();

  take(nowUs: number, box: BoxId, { agent, output: { device, output } }: Output): void {
    // Other code handles these devices: `runProcesses`, http.ts and activities.ts.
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

/** The functions with which the device `process` starts and ends boxes. */
interface ProcessActs {
  readonly start: (box: BoxId, loss: number) => void;
  readonly end: (box: BoxId) => void;
}

/**
 * The device `process`: agents start and kill boxes of the world. Boxes that an agent has started
 * go down with its box, as child processes do with their parent.
 */
export function runProcesses(world: ProcessWorld, acts: ProcessActs): void {
  /** For each box that an agent has started: that agent, and its box. */
  const parents = new Map<BoxId, { readonly agent: AgentId; readonly box: BoxId }>();
  const tell = (agent: AgentId, event: ProcessEvent) =>
    world.tell(agent, { device: "process", event });
  // Crashes and commands are handled after the current step.
  world.observe((event) => {
    if (event.kind === "crash") world.at(world.now, () => onCrash(event.box));
    if (event.kind !== "output") return;
    const { agent, output: { device, output } } = event.output;
    if (device === "process") world.at(world.now, () => onOutput(event.box, agent, output));
  });

  function onOutput(from: BoxId, agent: AgentId, output: ProcessOutput): void {
    if (output.type === "end") return world.isUp(from) ? acts.end(from) : undefined;
    const box = world.grid.boxes.find((each) => each === output.box);
    const fail = (reason: string) => tell(agent, { type: "failed", box: output.box, reason });
    if (box === undefined) return fail(`expected one of ${world.grid.boxes.join(", ")}`);
    if (output.type !== "start") {
      if (!parents.has(box)) return fail("it was not started from here, or has ended");
      return world.crash(box);
    }
    if (world.isUp(box)) return fail("it runs already");
    // The parent box went down before the start was carried out.
    if (!world.isUp(from)) return;
    parents.set(box, { agent, box: from });
    acts.start(box, output.loss);
    tell(agent, { type: "started", box });
  }

  function onCrash(ended: BoxId): void {
    const parent = parents.get(ended);
    parents.delete(ended);
    if (parent !== undefined) tell(parent.agent, { type: "exited", box: ended, code: null });
    for (const [box, { box: home }] of parents) {
      if (home === ended && world.isUp(box)) world.crash(box);
    }
  }
}
