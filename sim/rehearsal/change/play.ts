// Simulates the operators who apply the grid changes of one run, and the clients, who follow each
// stage a little late. It also checks that all boxes go through the same changes, and never go
// back.

import type { ConfigReport } from "../../../agents/config_agent/protocol.ts";
import { type ChangeProgress, isConfigAgent, isFinished } from "../../../core/grid/change.ts";
import { assert } from "../../../core/error.ts";
import { byPresentNames, type Grid } from "../../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { randomInteger } from "../../../core/random.ts";
import type { ChangePlay, Stage } from "../../search/scenario.ts";
import { drawDelay } from "../../world/chance.ts";
import { applyNote } from "../../world/service_words.ts";
import { applierName, type Staging } from "../../world/staging.ts";
import { Applier } from "./applier.ts";
import { type PlannedChange, type Plans, stageName } from "./plans.ts";
import { momentsInRun } from "./moments.ts";

/** The sizes that a change adds to those of a workload. */
export const changeSizes = {
  /** When the change is applied, in percent of the time that the faults last. */
  applyAt: [5, 50],
  /** After how many messages the program that applies the change is killed; 0 for never. */
  applyKilled: [0, 20],
  /** At the maximum of this range, another operator applies a change at the same time. */
  rival: [0, 2],
  /** How many more requests each client makes at each stage. */
  stageCalls: [0, 3],
} as const;

/** How long a client's box takes to follow a new stage. */
const lag = { minUs: 200, maxUs: 300_000, heavyTail: true };

/** How long an operator takes to apply a grid again, or to apply the next one. */
const againMs = [1, 600] as const;

/** The time within which the requests at a stage are made. */
const callsUs = { minUs: 100, maxUs: 200_000, heavyTail: true };

export class Changing implements ChangePlay {
  readonly core: readonly string[];
  readonly momentsOf = momentsInRun();
  /** Makes the client on a box ask something now. */
  call: (box: string) => void = () => {};
  restartFrom: ChangePlay["restartFrom"] = () => true;
  /** The latest change that a box has entered. */
  agreed: PlannedChange | undefined;
  readonly #stage: Stage<string>;
  readonly #staging: Staging;
  readonly #plans: Plans;
  readonly #clients: readonly BoxId[];
  readonly #appliers = new Map<AgentId, Applier>();
  /** The latest stage that each box has entered. */
  readonly #entered = new Map<string, ChangeProgress>();
  /** The id of each change that was agreed, by its number. */
  readonly #ids = new Map<number, string>();
  /** The `Setting.order` of the latest stage that a box has entered. */
  #order = 0;
  /** The number of the latest change that an operator has begun to apply, or is about to. */
  #begun = 0;
  #isOver = false;

  /** @param lost Boxes that go down for good before the first change. */
  constructor(stage: Stage<string>, plans: Plans, lost: readonly string[]) {
    const { world, random, sizes: { applyAt = 0 }, safetyMs, violated } = stage;
    assert(world.staging !== undefined, "the world of a change has stages");
    this.#stage = stage;
    this.#plans = plans;
    this.#staging = world.staging;
    this.core = world.grid.boxes.filter((box) => !lost.includes(box));
    this.#clients = world.grid.boxes.filter((box) => !plans.boxes.includes(box));
    this.#staging.onEntered = (box, progress) => this.#onEntered(box, progress);
    this.#staging.onReport = (box, { to, message }) =>
      this.#appliers.get(to)?.hear(box, message.report as ConfigReport);
    const atMs = Math.ceil(safetyMs * applyAt / 100);
    for (const box of lost) {
      world.at(randomInteger(random, Math.ceil(atMs / 2), atMs), () => {
        if (world.isUp(box)) world.crash(box);
        this.remark(`${box} is lost for good`);
      });
    }
    world.at(atMs, () => this.#applyFirst());
    world.observe((event) => {
      if (event.kind === "disk" && event.bytesMax === "lost") {
        this.#entered.delete(event.box);
        this.#isOver = false;
      } else if (event.kind === "start") this.#requireRemembered(event.box);
      else if (event.kind === "note" && event.note.event === "grid.forked") {
        violated(`Box ${event.box} has met a box that has agreed on another change`);
      }
    });
  }

  /**
   * The latest grid that a box runs; undefined from the time that a change is applied until all
   * boxes have heard of it. No disk may be lost in that time, because a config agent must not
   * forget its vote.
   */
  get settledGrid(): Grid | undefined {
    const { agreed } = this;
    if (this.#begun === 0) return this.#plans.first;
    if (agreed?.number !== this.#begun) return undefined;
    const knows = (box: BoxId) => {
      const { change, stage = -1 } = this.#entered.get(box) ?? {};
      return change?.number === agreed.number && stage >= 0;
    };
    return this.#boxesOf(agreed).every(knows) ? this.#plans.grids[this.#order] : undefined;
  }

  /** The change that is under way, or else the one that comes next. */
  get next(): PlannedChange | undefined {
    return this.#isOver ? undefined : this.#plans.changes[Math.max(0, this.#begun - 1)];
  }

  /** Whether no box is within a change, and all know of the latest one. */
  get isAtRest(): boolean {
    const { agreed } = this;
    if (agreed === undefined) return this.#begun === 0;
    return this.#behind(agreed).every((box) => this.#clients.includes(box));
  }

  /** The latest stage that a box has entered. */
  enteredBy(box: BoxId): ChangeProgress | undefined {
    return this.#entered.get(box);
  }

  /** Adds a sentence to the story of the run. */
  remark(detail: string): void {
    const { transcript, nowUs: atUs, grid: { boxes: [box] } } = this.#stage.world;
    const note = { agent: undefined, event: applyNote, detail };
    if (box !== undefined) transcript.record({ kind: "note", atUs, box, note });
  }

  isOver(): boolean {
    return this.#isOver;
  }

  waitsFor(): string | undefined {
    if (this.#isOver) return undefined;
    const { agreed } = this;
    if (agreed === undefined || agreed.number < this.#begun) {
      return "the boxes have not agreed on it";
    }
    const where = (box: string) => {
      const { change, stage = -1 } = this.#entered.get(box) ?? {};
      if (change?.number !== agreed.number || stage < 0) return "not begun it";
      return `come to ${stageName(agreed.number, stage)}, "${agreed.plan.stages[stage]?.words}"`;
    };
    const places = Map.groupBy(
      this.#behind(agreed).filter((box) => !this.#clients.includes(box)),
      where,
    );
    const open = this.#openTasks();
    return [
      ...Array.from(
        places,
        ([place, boxes]) => `${boxes.join(", ")} ${boxes.length > 1 ? "have" : "has"} ${place}`,
      ),
      ...open.length > 0 ? [`not done: ${open.join(", ")}`] : [],
    ].join("; ");
  }

  /** Fails if a box of the last change has data of an agent that it no longer runs. */
  conclude(): void {
    const { agreed } = this;
    assert(agreed !== undefined, "a run ends after its change");
    for (const box of this.#boxesOf(agreed)) {
      const left = byPresentNames(this.#staging.imagesOf(box), agreed.to, box).keys()
        .find((id) => !isConfigAgent(id) && agreed.to.agents.get(id)?.box !== box);
      if (left !== undefined) this.#stage.violated(`Box ${box} still has the data of ${left}`);
    }
  }

  /**
   * Fails if a box restarts in an earlier stage than it had entered. Other boxes rely on its
   * progress.
   */
  #requireRemembered(box: BoxId): void {
    const progress = this.#entered.get(box);
    if (progress === undefined || progress.stage < 0 || this.#clients.includes(box)) return;
    const { change: { number }, stage } = this.#staging.progressOf(box) ??
      { change: { number: 0 }, stage: 0 };
    if ((number - progress.change.number || stage - progress.stage) >= 0) return;
    const name = stageName(progress.change.number, progress.stage);
    this.#stage.violated(`Box ${box} has entered ${name}, and has forgotten that in a restart`);
  }

  /** The tasks of the latest stage that no config agent knows to be done. */
  #openTasks(): string[] {
    const { agreed } = this;
    const stage = this.#order - (agreed?.order ?? 0);
    const done = this.core.flatMap((box) => {
      const progress = this.#staging.progressOf(box);
      return progress?.stage === stage ? progress.done : [];
    });
    return agreed?.plan.stages[stage]?.tasks.filter((task) => !done.includes(task)) ?? [];
  }

  #boxesOf({ from, to }: PlannedChange): BoxId[] {
    return [...new Set([...from.boxes, ...to.boxes])].filter((box) => this.core.includes(box));
  }

  #behind(planned: PlannedChange): BoxId[] {
    return [...this.#boxesOf(planned), ...this.#clients].filter((box) => {
      const progress = this.#entered.get(box);
      return progress?.change.number !== planned.number || !isFinished(progress);
    });
  }

  #applyFirst(): void {
    const { world, random, sizes: { rival } } = this.#stage;
    const { changes: [first], rival: other = first } = this.#plans;
    assert(first !== undefined && other !== undefined, "a run has a change");
    this.#begun = 1;
    const atOnce = rival === changeSizes.rival[1] ? [first, other] : [first];
    for (const planned of atOnce) {
      const atUs = world.nowUs + randomInteger(random, 0, 3000);
      world.at(atUs / 1000, () => this.#apply(planned, planned === first));
    }
  }

  #apply(planned: PlannedChange, mayBeKilled: boolean): void {
    if ((this.agreed?.number ?? 0) >= planned.number) return;
    const { world, random, count, sizes: { applyKilled = 0 } } = this.#stage;
    const name = `${applierName}${this.#appliers.size + 1}` as AgentId;
    this.remark(`${planned === this.#plans.rival ? "another" : "the"} change is applied`);
    count("change.applied");
    const applier = new Applier({
      world,
      staging: this.#staging,
      random,
      name,
      planned,
      boxes: this.#boxesOf(planned),
      messagesMax: mayBeKilled && applyKilled > 0 ? applyKilled : Infinity,
      killed: () => {
        this.remark("the program that applies it is killed");
        count("change.applyKilled");
        this.#soon(() => this.#apply(planned, false));
      },
    });
    this.#appliers.set(name, applier);
  }

  #onEntered(box: BoxId, progress: ChangeProgress): void {
    const { change: { number, id }, stage } = progress;
    const planned = this.#plans.of(progress);
    this.#entered.set(box, progress);
    if (stage < 0) return;
    if (this.#ids.getOrInsert(number, id) !== id) {
      this.#stage.violated(`Two changes have begun with the number ${number}`);
    }
    if (planned.order + stage > this.#order) this.#onStage(planned, progress);
    if (planned !== this.agreed || this.#begun > number) return;
    if (this.#behind(planned).length > 0) return;
    const next = planned === this.#plans.rival ? undefined : this.#plans.changes[number];
    this.#isOver = next === undefined;
    if (next === undefined) return;
    this.#begun = next.number;
    this.#soon(() => this.#apply(next, true));
  }

  /** Called when the first box has entered a stage. */
  #onStage(planned: PlannedChange, progress: ChangeProgress): void {
    const { world, random, count, sizes: { stageCalls = 0 } } = this.#stage;
    if (planned !== this.agreed) {
      count(`change.${planned === this.#plans.rival ? "lost" : "agreed"}`);
    }
    this.agreed = planned;
    this.#order = planned.order + progress.stage;
    const after = (us: number, act: () => void) => world.at((world.nowUs + us) / 1000, act);
    for (const box of this.#clients) {
      after(drawDelay(random, lag), () => this.#staging.enter(box, progress));
    }
    for (const box of this.core) {
      for (let call = 0; call < stageCalls; call++) {
        after(drawDelay(random, callsUs), () => this.call(box));
      }
    }
  }

  #soon(act: () => void): void {
    const { world, random } = this.#stage;
    world.at(world.now + randomInteger(random, ...againMs), act);
  }
}
