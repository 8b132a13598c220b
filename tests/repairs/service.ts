// The two workflows of the model on simulated boxes: on one, or replicated on three. The outside
// world has a further box, which only a restore stops.

import { assert } from "@std/assert";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { requestField } from "../../core/contract/tags.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import type { EntityView } from "../../core/messages/inspection.ts";
import { formatRequest, makeAsker, numberIn, parseMessage } from "../../sim/workload/asker.ts";
import { World } from "../../sim/world/world.ts";
import { Dice } from "./dice.ts";
import type { Defect } from "./draw.ts";
import type { Outside } from "./outside.ts";
import {
  orderOf,
  parcel,
  type Program,
  type StepInput,
  stepInput,
  tickMs,
  tillProtocol,
} from "./program.ts";
import { backUp } from "../rigs/backup.ts";
import { inFormat6, type Override, overriding } from "../rigs/overriding.ts";

export const runKey = "k";
const outsideBox = "127.0.0.1:9";
/**
 * How many restores may cut short one activity. Each is a crash to it, and Ovid on purpose delays,
 * and then holds, an activity under which the box keeps dying.
 */
const restoresMax = 2;

export interface ServiceOptions {
  readonly seed: number;
  readonly isReplicated: boolean;
  readonly program: Program;
  readonly format: number;
  /** Breaks a rule of the workflows, for a canary. */
  readonly override?: Override | undefined;
}

export class Service {
  /** The stored format in which the workflows write their steps. */
  format: number;
  program: Program;
  /** How often a box has crashed between a repair and its answer. */
  crashesInRepairs = 0;
  /** Decides after which answers the grid is restored; undefined if it never is. */
  restores: Dice | undefined;
  /** Whether a restore has gone back to before an effect. */
  hasLostEffects = false;
  readonly #world: World;
  readonly #outside: Outside;
  readonly #dice: Dice;
  readonly #boxes: readonly string[];
  /** The attempts that wait for their answers. */
  #attempts: { id: string; name: string; dueAt: number; isAwaited(): boolean; end(): void }[] = [];
  /** How many restores have cut short each activity. */
  readonly #restoreCounts = new Map<string, number>();
  #requests = 0;
  #leader: string | undefined;

  constructor(outside: Outside, { seed, isReplicated, program, format, override }: ServiceOptions) {
    this.program = program;
    this.format = format;
    this.#outside = outside;
    this.#dice = new Dice(seed, "crashes");
    this.#boxes = (isReplicated ? [1, 2, 3] : [1]).map((port) => `127.0.0.1:${port}`);
    const order = orderOf(() => this.program);
    const grid = gridOn(this.#boxes);
    const requests = Object.keys(order.on);
    const overrides = [this.#plumbing(), inFormat6(() => this.format === 6), override];
    const own = new Map<string, AgentDefinition>([
      ["order", overriding(order, overrides)],
      ["parcel", overriding(parcel, overrides)],
      ["till", tillOf(outside, () => this.now)],
      ["asker", makeAsker("asker", requests, ["run"])],
      ["vr_client", vrClient],
    ]);
    const definitions = withParts(own, grid);
    let answer = () => "";
    const names = Object.keys({ ...order.activities, ...parcel.activities });
    const activities = Object.fromEntries(names.map((name) => [name, () => answer()]));
    const standIn = { name: "outside", state: () => ({}), activities };
    const world = this.#world = new World({
      grid: asNew(grid, definitions),
      laterGrid: grid,
      definitions,
      seed: BigInt(seed),
      standIns: { order: standIn, parcel: standIn },
      allowFaults: true,
    });
    world.activities.troubleOf = ({ box, start: { id, key, name, input } }) => {
      if (key === runKey) this.#leader = box;
      const attempt = { key: id, run: key, name, input: stepInput.parse(input) };
      const { dueAt, end } = outside.begin(attempt, this.now);
      const hold = (goOn: () => void, isAwaited: () => boolean) =>
        this.#attempts.push({
          id,
          name,
          dueAt,
          isAwaited,
          end: () => {
            answer = () => end(this.now);
            goOn();
          },
        });
      return { acts: false, hold };
    };
    world.start();
  }

  /** Sends events to the till: a subscriber would miss some in each crash. */
  #plumbing(): Override {
    return (_run, ctx) => ({
      publish: (event) => Object(ctx).sendPlain("till", event),
    });
  }

  get now(): number {
    return this.#world.wallNow;
  }

  /** What the workflows' handlers have thrown. */
  get faults(): string[] {
    return this.#world.failures.filter(({ box }) => box !== outsideBox)
      .map(({ fault }) => String(fault.error));
  }

  /** Starts all boxes again with other code. */
  deploy(program: Program, defect?: Defect): void {
    for (const box of this.#boxes) this.#world.crash(box, "written");
    this.program = program;
    this.#outside.defect = defect;
    this.#world.start();
    this.settle();
  }

  /** Goes to the next tick, where the outside world answers. A box may crash just after that. */
  tick(): void {
    const world = this.#world;
    const restMs = tickMs - (this.now - world.startedAt) % tickMs;
    // Heartbeats and retries would take most of the test's time. So alarms fire only at ticks.
    world.skip(restMs);
    this.settle();
    // After a restore, a call may lose a race that it had won. No key prevents that.
    const mayRestore = this.#attempts.length > 0 &&
      this.#attempts.every(({ id, name }) => name !== "call" && this.#restoresOf(id) < restoresMax);
    if (mayRestore && this.restores?.oneIn(3)) this.#answerAndRestore();
    if (this.#answerAttempts() && this.#dice.oneIn(20)) this.#crashSoon();
    this.settle();
    for (const { request, signal } of this.#outside.dueApprovals(this.now)) {
      // A failed run drops signals, so the approver tries again until it has been reopened.
      const { status } = this.send({ type: signal, request: request.key });
      if (status !== "failed") request.approvedAt = this.now;
    }
  }

  /** Answers the attempts that are due. Returns whether there were any. */
  #answerAttempts(): boolean {
    const attempts = this.#attempts.filter(({ isAwaited }) => isAwaited());
    this.#attempts = attempts.filter(({ dueAt }) => dueAt > this.now);
    const due = attempts.filter(({ dueAt }) => dueAt <= this.now);
    for (const { end } of due) end();
    return due.length > 0;
  }

  /** Lets the next steps have their effects, and then restores the grid to before them. */
  #answerAndRestore(): void {
    const restore = backUp(this.#world, [...this.#boxes, outsideBox]);
    const forget = this.#outside.backUp();
    const ids = new Set(this.#attempts.map(({ id }) => id));
    if (!this.#answerAttempts()) return;
    for (const id of ids) this.#restoreCounts.set(id, this.#restoresOf(id) + 1);
    this.settle();
    this.#outside.tell("  restore");
    if (forget()) this.hasLostEffects = true;
    restore();
    this.settle();
  }

  #restoresOf(activity: string): number {
    return this.#restoreCounts.get(activity) ?? 0;
  }

  /** The run, as `ovid entity` shows it. */
  view(): EntityView {
    return this.#world.operator.entity("order", runKey);
  }

  status(): { status: string; error: string } {
    const { status, error = "" } = this.send({ type: "status" });
    return { status: String(status), error: String(error) };
  }

  /**
   * Sends a request under an idempotency key until it is answered. A repair may meet a crash at any
   * point, and may be sent once more after its answer, as if that had been lost.
   */
  send(message: AnyMessage, agent = "order"): AnyMessage {
    const key = `request ${this.#requests}`;
    const isRepair = message.type.startsWith("workflow.");
    const crashes = isRepair && this.#dice.oneIn(this.#boxes.length === 1 ? 3 : 2);
    const answer = this.#exchange(agent, message, key, crashes);
    if (!isRepair || !this.#dice.oneIn(4)) return answer;
    return this.#exchange(agent, message, key, false);
  }

  #exchange(agent: string, message: AnyMessage, key: string, crashes: boolean): AnyMessage {
    const world = this.#world;
    const at = Math.floor(this.now);
    for (let tries = 0; tries < 100; tries++) {
      const number = ++this.#requests;
      const tag = [number, at, number - 1, ...message.type === "status" ? [] : [{ key }]];
      world.line("ann", formatRequest(agent, { key: runKey, ...message, [requestField]: tag }));
      const line = () => world.printed("ann").at(-1) ?? "";
      if (crashes && tries === 0) {
        this.#crashSoon();
        if (numberIn(line()) !== number) this.crashesInRepairs++;
      }
      let isLate = false;
      world.at(world.now + 200, () => isLate = true);
      world.runUntil(() => isLate || numberIn(line()) === number);
      if (numberIn(line()) === number) return parseMessage(line());
    }
    throw new Error(`No answer to ${JSON.stringify(message)}`);
  }

  /** Crashes the box that runs the activities, at some point of the next few milliseconds. */
  #crashSoon(): void {
    const world = this.#world;
    world.runFor(this.#dice.below(80) / 10);
    const box = this.#leader ?? this.#dice.pick(this.#boxes);
    this.#outside.tell(`  ${box} crashes`);
    world.crash(box, this.#dice.pick(["synced", "written"]));
    // The others elect a new leader meanwhile.
    if (this.#boxes.length > 1) world.runFor(1000);
    world.start(box);
  }

  /** Lets the messages and attempts that are on their way arrive. */
  settle(): void {
    this.#world.runFor(this.#boxes.length === 1 ? 40 : 200);
  }
}

function gridOn(boxes: readonly string[]) {
  const place = boxes.length === 1 ? { box: boxes[0] } : { boxes };
  const agents = {
    order: { type: "order", ...place },
    parcel: { type: "parcel", ...place },
    till: { type: "till", box: outsideBox },
    ann: { type: "asker", box: outsideBox },
  };
  const { grid, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  return grid;
}

/** The agent that takes a run's questions. Each request has its effect once, as an activity has. */
function tillOf(outside: Outside, now: () => number): AgentDefinition {
  const serve = (name: string, input: StepInput, request: string) => {
    const attempt = { key: request, run: runKey, name, input, isQuestion: true } as const;
    return { type: "receipt", text: outside.begin(attempt, now()).end(now()) } as const;
  };
  return defineAgent({
    type: "till",
    protocol: tillProtocol,
    strict: false,
    requests: { charge: "receipt", post: "receipt" },
    on: {
      charge: (_, { input }, ctx) => ctx.answer(serve("charge", input, ctx.request)),
      post: (_, { input }, ctx) => ctx.answer(serve("post", input, ctx.request)),
      reached(_, { part }) {
        outside.tell(`  event: ${part}`);
        outside.events.push(part);
      },
    },
  });
}
