// Simulates `ovid apply`: sends its messages to the config agents until the change is agreed.

import type { ConfigReport } from "../../../agents/config_agent/protocol.ts";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import { type AgreedChange, fingerprintOf, type GridVersion } from "../../../core/grid/change.ts";
import type { Grid } from "../../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { pick, type Random, randomInteger } from "../../../core/random.ts";
import type { Staging } from "../../world/staging.ts";
import type { World } from "../../world/world.ts";
import type { PlannedChange } from "./plans.ts";

/** How long the applier waits for an answer before it asks again. */
const retryMs = 100;

export interface ApplierOptions {
  readonly world: World;
  readonly staging: Staging;
  readonly random: Random;
  /** The applier's name as a client, which is also the id of its change. */
  readonly name: AgentId;
  readonly planned: PlannedChange;
  /** The boxes of the old and the new grid that the applier waits for. */
  readonly boxes: readonly BoxId[];
  /** After how many messages the applier is killed. */
  readonly messagesMax: number;
  readonly killed: () => void;
}

/**
 * A version without the file's text: simulated boxes already have the plans, and stories stay
 * short.
 */
const versionOf = (grid: Grid): GridVersion => (
  { text: "", file: "", fingerprint: fingerprintOf(grid), boxes: grid.boxes }
);

export class Applier {
  readonly #options: ApplierOptions;
  readonly #reports = new Map<BoxId, ConfigReport>();
  #change: AgreedChange | undefined;
  #phase: "enrol" | "standBy" | "propose" | "ended" = "enrol";
  #sent = 0;

  constructor(options: ApplierOptions) {
    this.#options = options;
    this.#repeat();
  }

  hear(box: BoxId, report: ConfigReport): void {
    this.#reports.set(box, report);
    const { progress } = report;
    const isAgreed = progress !== undefined && progress.stage >= 0 &&
      progress.change.number >= this.#options.planned.number;
    if (isAgreed) this.#phase = "ended";
    const isWaiting = this.#phase === "enrol" || this.#phase === "standBy";
    if (!isWaiting || this.#awaited().length > 0) return;
    this.#change ??= this.#makeChange();
    this.#phase = "standBy";
    if (this.#awaited().length === 0) this.#phase = "propose";
    this.#ask();
  }

  /** The boxes that have not completed the current phase yet. */
  #awaited(): BoxId[] {
    const { boxes, planned: { from, number } } = this.#options;
    return boxes.filter((box) => {
      const { disk, hasEntered, progress } = this.#reports.get(box) ?? {};
      if (this.#phase === "enrol") return disk === undefined || !hasEntered;
      return !from.boxes.includes(box) && progress?.change.number !== number;
    });
  }

  #makeChange(): AgreedChange {
    const { name: id, planned: { number, from, to, earlier, plan } } = this.#options;
    return {
      number,
      id,
      from: versionOf(from),
      to: versionOf(to),
      earlier,
      // Empty, since in a simulation each box takes part in every change, or is lost for good.
      ended: [],
      stages: plan.stages.slice(0, -1).map(({ words, tasks }) => ({ words, tasks })),
      disks: Object.fromEntries(Array.from(this.#reports, ([box, { disk = "" }]) => [box, disk])),
    };
  }

  #repeat(): void {
    const { world } = this.#options;
    this.#ask();
    if (this.#phase !== "ended") world.at(world.now + retryMs, () => this.#repeat());
  }

  #ask(): void {
    const { random, boxes, planned: { from } } = this.#options;
    const change = this.#change;
    if (change === undefined) {
      return this.#send(this.#awaited(), { type: "ovid.inquire", enrol: true });
    }
    if (this.#phase === "standBy") {
      return this.#send(this.#awaited(), { type: "ovid.standBy", change });
    }
    const voter = pick(random, boxes.filter((box) => from.boxes.includes(box)));
    this.#send(voter === undefined ? [] : [voter], { type: "ovid.propose", change });
  }

  #send(boxes: readonly BoxId[], message: AnyMessage): void {
    const { world, staging, random, name, messagesMax, killed } = this.#options;
    for (const box of boxes) {
      if (this.#phase === "ended") return;
      const atUs = world.nowUs + randomInteger(random, 100, 1000);
      world.at(atUs / 1000, () => staging.post(box, name, message));
      if (++this.#sent < messagesMax) continue;
      this.#phase = "ended";
      killed();
    }
  }
}
