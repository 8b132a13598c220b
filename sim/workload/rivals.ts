// Sends a second request, a "rival", to an entity while that entity waits for something. Such a
// wait takes a few milliseconds, so random timing seldom hits it.
//
// A wait for an agent on the same box takes no simulated time. On a real box a request can still
// arrive during it in two ways: the request is in one batch with the input that begins the wait, or
// the step's time budget ends before the local message is delivered.

import { isWorkflow } from "../../core/contract/is_workflow.ts";
import { ownNameOf } from "../../core/grid/grid.ts";
import type { Step } from "../../core/host/step.ts";
import { placesOf } from "../world/workflow_runs.ts";
import type { RequestTarget } from "./generated/knowledge.ts";
import type { TapedCall } from "../checks/purity/tape.ts";
import type { Stage } from "../search/scenario.ts";
import type { WorldEvent } from "../world/event.ts";

/** A client that can be told which entity to ask next. */
export interface RivalClient {
  /**
   * Sends a request to `aim` now, unless the client is busy or has sent too many. Returns whether
   * it did.
   */
  askAt(aim: RequestTarget): boolean;
}

/**
 * The shares of requests, of activity attempts, and of handlers that send messages, that are
 * followed by a second request to the same entity.
 */
const shares = { request: 0.2, attempt: 0.5, sender: 0.1 };

/**
 * The shares of requests, of answers and results, and of alarms and timers, that get a second
 * request to the same entity in their batch.
 */
const batchShares = { request: 0.1, outcome: 0.15, alarm: 0.25 };

/** The second request follows the first within this time, and usually much sooner. */
const delayMsMax = 20;

/** For how long a box gathers a batch. */
const batchMs = 10;

const sendingMethods: readonly unknown[] = ["send", "sendTo", "ask", "askTo"];
const waitingMethods: readonly unknown[] = ["run", "ask", "askTo"];

export class Rivals {
  readonly clients: RivalClient[] = [];
  readonly #stage: Stage<never>;
  /** The agents that clients have asked. */
  readonly #targets = new Set<string>();
  /** The alarms and timers that will get a second request in their batch, with their due times. */
  readonly #alarms = new Map<string, { readonly aim: RequestTarget; readonly at: number }>();
  /** Whether the running handler will use up the budget of its box. */
  #isSlow = false;
  /**
   * Whether the next handler will use up the budget too. Requests overtake timers only in a lasting
   * backlog.
   */
  #isNextSlow = false;

  constructor(stage: Stage<never>) {
    const { world } = this.#stage = stage;
    world.observe((event) => this.#onEvent(event));
    stage.observeSteps?.((_call, step) => (uses) => this.#onStep(step, uses));
    world.handlers.observe({
      ended: (box) => {
        if (this.#isSlow) world.inboxOf(box).spendBudget();
        this.#isSlow = false;
      },
    });
  }

  /** May schedule a second request to the same entity. Call it when a request is first sent. */
  follow(aim: RequestTarget, isWaiting: () => boolean): void {
    const { world, random } = this.#stage;
    this.#targets.add(aim.agent);
    if (random() < batchShares.request) return this.#sendInBatch(aim);
    if (random() >= shares.request) return;
    world.at(world.now + delayMsMax * random() * random() * random(), () => {
      if (isWaiting()) this.#send(aim);
    });
  }

  #onEvent(event: WorldEvent): void {
    const { world, random } = this.#stage;
    if (event.kind === "wake") return this.#onWake(event.box);
    if (event.kind !== "output" || event.output.output.device !== "activity") return;
    const { output } = event.output.output;
    const entry = world.grid.agents.get(event.output.agent);
    if (output.type !== "start" || entry === undefined || random() >= shares.attempt) return;
    world.at(world.now, () => this.#send({ agent: ownNameOf(entry), key: output.key }));
  }

  /** Called when a box is about to fire its timers. */
  #onWake(box: string): void {
    for (const [id, { aim, at }] of this.#alarms) {
      if (at > this.#stage.world.timeOfDay(box).agreed || !this.#boxesOf(aim).includes(box)) {
        continue;
      }
      this.#alarms.delete(id);
      this.#sendInBatch(aim);
    }
  }

  #onStep(step: Step, uses: readonly TapedCall[]): void {
    const { world, random } = this.#stage;
    this.#isSlow = this.#isNextSlow;
    this.#isNextSlow &&= random() < 0.5;
    const isTarget = this.#targets.has(step.self);
    // Clients also reach a workflow that they never ask, through the entities that its runs name.
    if (!isTarget && !isWorkflow(step.instance.definition)) return;
    const aim = { agent: step.self, key: step.scope?.key };
    for (const use of uses) this.#followAlarm(aim, use, step);
    if (!isTarget) return;
    const calls = (methods: readonly unknown[]) =>
      uses.some(({ method }) => methods.includes(method));
    if (calls(sendingMethods) && random() < shares.sender) {
      this.#isSlow = true;
      this.#isNextSlow = random() < 0.5;
      world.at(world.now, () => this.#send(aim));
    } else if (calls(waitingMethods) && random() < batchShares.outcome) {
      world.at(world.now + batchMs * random(), () => this.#sendInBatch(aim));
    }
  }

  #followAlarm(aim: RequestTarget, { method, text }: TapedCall, step: Step): void {
    if (!/^(set|clear)(Alarm|Timer)$/.test(method)) return;
    const [name, ms] = JSON.parse(text || "[]");
    const id = JSON.stringify([aim, name]);
    this.#alarms.delete(id);
    if (method.startsWith("clear") || this.#stage.random() >= batchShares.alarm) return;
    this.#alarms.set(id, { aim, at: Number(ms) + (method === "setTimer" ? step.wallNow : 0) });
  }

  /** Keeps the entity's boxes busy for a moment, so that a request is batched with other inputs. */
  stall(aim: RequestTarget): void {
    for (const box of this.#boxesOf(aim)) this.#stage.world.inboxOf(box).stall(1000 * batchMs);
  }

  #sendInBatch(aim: RequestTarget): void {
    const { world, random } = this.#stage;
    this.stall(aim);
    world.at(world.now + batchMs * random(), () => this.#send(aim));
  }

  /** The running boxes on which the entity may be served. */
  #boxesOf({ agent }: RequestTarget): string[] {
    const { world } = this.#stage;
    return placesOf(world.grid, agent)
      .map(({ box }) => box).filter((box) => world.isUp(box));
  }

  #send(aim: RequestTarget): void {
    if (this.clients.some((each) => each.askAt(aim))) this.#stage.count("requests while one waits");
  }
}
