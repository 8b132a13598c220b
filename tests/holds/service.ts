// The agent of the model on three simulated boxes, with their faults and the changes of its layout.

import { assert } from "@std/assert";
import type { ConfigReport } from "../../agents/config_agent/protocol.ts";
import { builtIns } from "../../agents/registry.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { isFinished } from "../../core/grid/change.ts";
import type { AgentId } from "../../core/id.ts";
import { Applier } from "../../sim/rehearsal/change/applier.ts";
import { Plans, RunStages } from "../../sim/rehearsal/change/plans.ts";
import type { StandIn } from "../../sim/world/devices/stand_in.ts";
import { plainGrid } from "../../sim/world/plain_grid.ts";
import { applierName } from "../../sim/world/staging.ts";
import { World } from "../../sim/world/world.ts";
import { a, b, c, written } from "../rigs/change.ts";
import type { FaultKind, Layout } from "./draw.ts";
import type { History } from "./history.ts";

const boxes = [a, b, c];

export interface ServiceOptions {
  readonly seed: number;
  readonly definition: AgentDefinition;
  readonly layouts: readonly Layout[];
  readonly standIn: StandIn;
  readonly tell: (line: string) => void;
}

export class Service {
  readonly world: World;
  readonly #history: History;
  readonly #options: ServiceOptions;
  readonly #plans: Plans;

  constructor(history: History, options: ServiceOptions) {
    const { seed, definition, layouts, standIn } = options;
    this.#history = history;
    this.#options = options;
    const plans = this.#plans = new Plans({
      versions: layouts.map((layout) =>
        written({ courier: { type: "./courier.ts", ...placeOf(layout) } })
      ),
      definitions: new Map([...builtIns, ["./courier.ts", definition]]),
    });
    const stages = new RunStages(plans, plainGrid({}), new Map());
    this.world = new World({
      grid: stages.first,
      stages,
      definitions: new Map(plans.grids.flatMap((grid) => [...plans.definitionsFor(grid)])),
      seed: BigInt(seed),
      standIns: { courier: standIn },
    });
    this.world.start();
  }

  get now(): number {
    return this.world.now + this.world.skippedMs;
  }

  /** Sends a request until it is answered, while everything else goes on. */
  ask(request: AnyMessage): AnyMessage {
    const answers: AnyMessage[] = [];
    this.world.operator.ask("courier", request, (answer) => answers.push(answer));
    this.world.runUntil(() => answers.length > 0, { what: `an answer to ${request.type}` });
    const [answer] = answers;
    assert(answer && answer.why === undefined, `${request.type} has failed: ${answer?.why}`);
    return answer;
  }

  /** Fails the box of the latest attempt in `afterMs`, once the previous fault is over. */
  fail(kind: FaultKind, { afterMs, forMs }: { afterMs: number; forMs: number }): void {
    const { world } = this;
    const { faults, attempts } = this.#history;
    world.runUntil(() => faults.at(-1)?.to !== Infinity, { what: "the end of a fault" });
    const fault = { from: this.now, to: Infinity };
    faults.push(fault);
    world.at(world.now + afterMs, () => {
      const box = attempts.at(-1)?.box ?? a;
      this.#options.tell(`${box}: ${kind}`);
      if (kind === "partition") {
        for (const other of world.grid.boxes) if (other !== box) world.cut(box, other);
      } else if (kind === "stop") world.stop(box);
      else world.crash(box, kind === "kill" ? "written" : "synced");
      const recover = () => {
        if (kind === "partition") world.heal();
        else if (world.isUp(box)) return world.at(world.now + forMs, recover);
        else world.start(box);
        fault.to = this.now;
        this.#options.tell(`${box} is back`);
      };
      world.at(world.now + forMs, recover);
    });
  }

  /** Begins to apply the next layout, once the previous change is over. */
  change(): void {
    const { world } = this;
    const { changes } = this.#history;
    world.runUntil(() => changes.at(-1)?.to !== Infinity, { what: "the end of a change" });
    const { staging, random } = world;
    const planned = this.#plans.changes[changes.length];
    const layout = this.#options.layouts[changes.length + 1];
    assert(staging !== undefined && planned !== undefined && layout !== undefined);
    const change = { from: this.now, to: Infinity, layout };
    changes.push(change);
    this.#options.tell(`the change to ${JSON.stringify(placeOf(layout))} begins`);
    const behind = new Set([...planned.from.boxes, ...planned.to.boxes]);
    const applier = new Applier({
      world,
      staging,
      random,
      planned,
      name: `${applierName}${planned.number}` as AgentId,
      boxes: [...behind],
      messagesMax: Infinity,
      killed() {},
    });
    staging.onReport = (box, { message }) => applier.hear(box, message.report as ConfigReport);
    staging.onEntered = (box, progress) => {
      if (progress.change.number !== planned.number || !isFinished(progress)) return;
      if (!behind.delete(box) || behind.size > 0) return;
      change.to = this.now;
      this.#options.tell("the change is over");
    };
  }

  /** Waits until all boxes are back, and no change is under way. */
  calmDown(): void {
    const { faults, changes } = this.#history;
    const spans = [...faults, ...changes];
    this.world.runUntil(() => spans.every(({ to }) => to < Infinity), { what: "calm" });
  }
}

function placeOf(layout: Layout): object {
  if (layout === "box") return { box: a };
  return layout === "boxes" ? { boxes } : { boxes, shard: { by: "key", into: layout } };
}
