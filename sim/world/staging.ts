// Does for the config agents what a real box does for them, in a run whose grid changes (see
// core/grid/change.ts). Other worlds have no config agents.

import { LateMail } from "../../agents/config_agent/late_mail.ts";
import { readConfigAgent } from "../../agents/config_agent/on_box.ts";
import {
  boxItself,
  type ChangeProgress,
  configAgentOn,
  isConfigAgent,
  standingBy,
} from "../../core/grid/change.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { DurableImage, Envelope } from "../../core/messages/envelope.ts";
import { agentsOf, type Grid } from "../../core/grid/grid.ts";
import type { Host } from "../../core/host/host.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { Code } from "./upgrade.ts";
import type { SimulatedDisk } from "./disk/disk.ts";
import type { Mail } from "./event.ts";

export type ImagesByAgent = ReadonlyMap<AgentId, DurableImage>;

/** The grid and definitions that one box runs at one stage of a grid change. */
export interface Setting extends Pick<Code, "grid" | "definitions"> {
  /** The agents whose data the box deletes. */
  readonly discarded: readonly AgentId[];
  /**
   * The position of the stage. It grows with each stage, also across changes; 0 before the first.
   */
  readonly order: number;
  /** The number of the grid change; 0 before the first. */
  readonly number: number;
  /** The stage's name and description in the story of a run; undefined outside a change. */
  readonly title?: { readonly stage: string; readonly words: string };
}

/** The settings that the boxes of a world may run as its grid changes. */
export interface GridStages {
  /** A grid with the agents of all stages. Of several agents with one name, it has the last. */
  readonly all: Grid;
  /** The setting of a box at `progress`; without progress, the setting of its own grid file. */
  settingOf(
    box: BoxId,
    progress: ChangeProgress | undefined,
    images: ImagesByAgent,
    isNew?: boolean,
  ): Setting;
}

/** The parts of a box that `Staging` uses. */
interface Staged {
  readonly disk: Pick<SimulatedDisk, "images" | "bytesMax" | "append" | "startSync" | "endSync">;
  readonly agents: Pick<Host, "stateOf"> | undefined;
  visit(envelope: Envelope): void;
  enter(settingOf: (images: ImagesByAgent) => Setting, entered: () => void): void;
}

interface StagedBoxes {
  get(act: string, box: string): Staged;
  /** Called with the new placement of agents whenever it changes. */
  follow(grid: Grid): void;
}

/**
 * The client name of the program that applies a change. If there are several, each adds a number.
 */
export const applierName = "ovid.apply";

/** Takes the boxes of one world through their stages. */
export class Staging {
  /** Called with each answer of a config agent to a program that applies a change. */
  onReport: (box: BoxId, envelope: Envelope) => void = () => {};
  /**
   * Called when a box runs a stage, and has deleted what it no longer needs. Also after each start.
   */
  onEntered: (box: BoxId, progress: ChangeProgress) => void = () => {};
  readonly #stages: GridStages;
  readonly #first: Grid;
  readonly #boxes: () => StagedBoxes;
  readonly #settings = new Map<BoxId, Setting>();
  /** The stage that the config agent of each box has asked for last. */
  readonly #wanted = new Map<BoxId, ChangeProgress>();
  /**
   * The filter of stale messages for each box. It survives restarts of the box, since messages on a
   * simulated link do.
   */
  readonly #late = new Map<BoxId, LateMail>();
  /** When each box entered its latest change. */
  readonly #changedAtUs = new Map<BoxId, number>();

  constructor(stages: GridStages, first: Grid, boxes: () => StagedBoxes) {
    this.#stages = stages;
    this.#first = first;
    this.#boxes = boxes;
  }

  /**
   * Whether a message may be delivered. A box refuses messages from boxes that are not in its grid,
   * and from agents that a change has removed.
   */
  admits({ from, to, envelope, sentAtUs }: Mail): boolean {
    const sender = this.#settings.get(from);
    const receiver = this.#settings.get(to);
    if (sender === undefined || !receiver?.grid.boxes.includes(from)) return false;
    const late = this.#late.get(to);
    // The box of a client has no config agent. A real client has its proxies on a box that has one.
    const isOfClient = !sender.grid.agents.has(configAgentOn(from)) ||
      !receiver.grid.agents.has(configAgentOn(to));
    if (isOfClient) late?.hear(from, sender.number, this.#changedAtUs.get(from) ?? 0);
    return late?.isLate(from, envelope, sentAtUs) !== true;
  }

  /** The `order` of the stage that a box runs, or ran before it went down. */
  orderOf(box: string): number {
    return this.#settings.get(box as BoxId)?.order ?? 0;
  }

  /** The progress of the latest change, as the config agent of a box has stored it. */
  progressOf(box: string): ChangeProgress | undefined {
    return readConfigAgent(box as BoxId, this.imagesOf(box).get(configAgentOn(box))).progress;
  }

  /** The durable image of each agent on the disk of a box. */
  imagesOf(box: string): ImagesByAgent {
    return this.#boxOf(box as BoxId).disk.images();
  }

  /** The grid that a box runs, or ran before it went down. */
  gridOf(box: BoxId): Grid {
    return this.#settings.get(box)?.grid ?? this.#first;
  }

  /** Whether the disk of a box has no limit. */
  hasRoom(box: BoxId): boolean {
    return this.#boxOf(box).disk.bytesMax === Infinity;
  }

  /** Stores the progress that a box has learned from other boxes, before it starts. */
  store(box: BoxId, progress: ChangeProgress): void {
    const { disk } = this.#boxOf(box);
    disk.append([{ agent: configAgentOn(box), record: JSON.stringify({ progress }) }]);
    disk.startSync();
    disk.endSync();
  }

  readonly isClient = (agent: AgentId): boolean =>
    agent === boxItself || agent.startsWith(applierName);

  /**
   * The state of an agent on one box. A box in an earlier stage may still run an agent whose name
   * now belongs to an agent elsewhere.
   */
  stateOn(box: BoxId, agent: AgentId): object | undefined {
    return this.#boxOf(box).agents?.stateOf(agent);
  }

  /**
   * The setting that a box starts with: its grid file's, unless its config agent stored a change.
   */
  settingAtStart(box: BoxId, images: ImagesByAgent, isNew: boolean): Setting {
    const { progress } = readConfigAgent(box, images.get(configAgentOn(box)));
    return this.#stages.settingOf(box, progress, images, isNew);
  }

  /** Records that a box now runs `setting`. With `hasStarted`, all of its links count as new. */
  runs(box: BoxId, setting: Setting, atUs: number, hasStarted: boolean): void {
    const before = hasStarted ? [] : this.#settings.get(box)?.grid.boxes ?? [];
    const hasMoved = this.orderOf(box) !== setting.order;
    if (this.#settings.get(box)?.number !== setting.number) this.#changedAtUs.set(box, atUs);
    this.#settings.set(box, setting);
    this.#late.getOrInsert(box, new LateMail(box, setting.grid)).follow(
      setting.grid,
      setting.number,
    );
    if (hasMoved) this.#boxes().follow(this.#present());
    for (const [other, { grid, order }] of this.#settings) {
      const isLinked = grid.boxes.includes(box) && setting.grid.boxes.includes(other);
      if (other === box || !isLinked || before.includes(other) || order === 0) continue;
      this.post(other, boxItself, { type: "ovid.linked", box });
    }
  }

  /**
   * Hands a message to the config agent of a box. It is lost if the box is down or has no such
   * agent.
   */
  post(box: BoxId, from: AgentId, message: AnyMessage): void {
    const to = configAgentOn(box);
    if (this.#settings.get(box)?.grid.agents.has(to)) this.#boxOf(box).visit({ from, to, message });
  }

  /** Receives a message that the config agent of a box sends to a client or to the box itself. */
  take(box: BoxId, envelope: Envelope): void {
    if (envelope.to !== boxItself) return this.onReport(box, envelope);
    this.enter(box, envelope.message.progress as ChangeProgress);
  }

  /** Lets a box run a stage, as soon as it can. */
  enter(box: BoxId, progress: ChangeProgress): void {
    this.#wanted.set(box, progress);
    // A busy box enters the stage later. If its config agent has left the stage `standingBy` by
    // then, the box enters the newer stage.
    const due = () => progress.stage === standingBy ? this.#wanted.get(box) ?? progress : progress;
    let entering = progress;
    this.#boxOf(box).enter(
      (images) => this.#stages.settingOf(box, entering = due(), images),
      () => {
        const { change: { id }, stage } = entering;
        this.post(box, boxItself, { type: "ovid.entered", id, stage });
        this.onEntered(box, entering);
      },
    );
  }

  #boxOf(box: BoxId): Staged {
    return this.#boxes().get("change", box);
  }

  /**
   * A grid of the agents that the boxes run now. If two boxes run agents of the same name, the box
   * in the later stage wins.
   */
  #present(): Grid {
    const inOrder = this.#first.boxes.toSorted((a, b) => this.orderOf(a) - this.orderOf(b));
    const entries = inOrder.flatMap((box) => agentsOf(this.gridOf(box), box))
      .filter(({ id }) => !isConfigAgent(id));
    return { ...this.#first, agents: new Map(entries.map((entry) => [entry.id, entry])) };
  }
}
