// A client of the generated workload. It makes one request after the other, and judges the failures that it gets.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { GeneratedSettings } from "../../core/config/simulation.ts";
import type { Json } from "../../core/data/data.ts";
import { messageOf } from "../../core/error.ts";
import { failureType } from "../../core/messages/failure.ts";
import { typeOf } from "../../core/grid/grid.ts";
import { anyResult } from "../checker/history.ts";
import type { Stage } from "../runs/scenario.ts";
import type { WorldEvent } from "../world/event.ts";
import { describeThrown, type StackOf } from "../world/thrown.ts";
import { formatRequest, numberIn, parseMessage } from "./asker.ts";
import type { Drawn, GeneratedRequests, Offer } from "./generated_requests.ts";
import { isPresent, type OpenRequest, type OpenRequests, retryMsDefault } from "./open_requests.ts";
import type { Aim, Rival, Rivals } from "./rivals.ts";
import { paceOf } from "./typist.ts";
import type { Client } from "./workload.ts";

export type GeneratedSizes = "clients" | "requests" | "keys";

/** How many copies a client sends before it goes on to its next request. */
const copiesMax = 4;

/** For how long after the faults clients go on. Each request may wait, and all must fit into the time for liveness. */
const afterFaultsMs = 5000;

const thinkMsMax = 2000;

/** The codes of failures that are no mistake of an agent. */
const blameless: readonly unknown[] = ["tooOld", "clockAhead", "deleted"];

export const askerOf = (client: number): string => `client${client}/1`;

/** What the clients of a run share. */
export interface Run {
  readonly stage: Stage<GeneratedSizes>;
  readonly settings: GeneratedSettings;
  readonly stackOf: StackOf | undefined;
  readonly requests: GeneratedRequests;
  readonly open: OpenRequests;
  readonly rivals: Rivals;
  offers(): readonly Offer[];
}

export class GeneratedClient implements Client, Rival {
  committed = 0;
  readonly box: string;
  readonly #asker: string;
  readonly #run: Run;
  readonly #think: () => number;
  /** How many more requests it makes. */
  #left: number;
  #endsAt = Infinity;
  #asked = 0;
  /** Counts the plans to ask: those before the last one are ignored. */
  #plans = 0;
  /** In a history, a client has one open call at most. */
  #lives = 0;
  #sent: OpenRequest | undefined;

  constructor(number: number, run: Run) {
    const { random, sizes, safetyMs } = run.stage;
    this.box = `client${number}`;
    this.#asker = askerOf(number);
    this.#run = run;
    this.#left = sizes.requests;
    this.#think = paceOf(random, sizes.requests, safetyMs);
    this.#plan();
  }

  get done(): boolean {
    return this.#left <= 0 && this.#sent === undefined;
  }

  get waitsFor(): string | undefined {
    return this.#sent && `${this.box} has no answer to ${JSON.stringify(this.#sent.message)}`;
  }

  askNow(): void {
    if (this.#sent === undefined) this.#ask();
  }

  askAt(aim: Aim): boolean {
    if (this.#sent !== undefined || this.#left <= 0) return false;
    this.#ask(aim);
    return true;
  }

  heal(): void {
    this.#left = Math.max(1, this.#left);
    this.#endsAt = this.#run.stage.world.now + afterFaultsMs;
    if (this.#sent === undefined) this.#plan();
  }

  see(event: WorldEvent): void {
    if (event.kind !== "output" || event.output.agent !== this.#sent?.asker) return;
    const { output } = event.output.output;
    if (output.type !== "print" || numberIn(output.text) !== this.#sent.number) return;
    this.#sent.onReply(parseMessage(output.text));
    this.#plan();
  }

  #plan(): void {
    const { world } = this.#run.stage;
    const plan = ++this.#plans;
    this.#sent = undefined;
    if (world.now > this.#endsAt) this.#left = 0;
    if (this.#left <= 0) return;
    world.at(world.now + Math.min(this.#think(), thinkMsMax), () => {
      if (plan === this.#plans) this.#ask();
    });
  }

  #ask(aim?: Aim): void {
    const { stage: { world, history, count }, requests, rivals, offers } = this.#run;
    this.#plans++;
    this.#left--;
    const present = offers().filter(({ agent }) => isPresent(agent, this.#asker, world));
    const drawn = requests.next(present, world.clock(this.box).wallNow(world.nowUs), aim);
    if (drawn === undefined) return this.#plan();
    const { agent, message } = drawn;
    const call = history.invoke(`${this.box}.${this.#lives}`, message as Json, world.nowUs);
    // A model describes only the new code.
    const isEarly = world.oldBoxes.length > 0;
    const onReply = (reply: AnyMessage) => {
      this.committed++;
      if (reply.type === failureType) {
        if (reply.code === "taken" && !reply.isLater) history.fail(call);
        else this.#lives++;
        // A refusal for a unique field is an ordinary outcome.
        if (reply.field !== undefined) return count(`answered.${message.type}`);
        return judgeFailure(drawn, reply, this.#run);
      }
      count(`answered.${message.type}`);
      requests.learn(drawn, reply);
      history.answer(call, isEarly ? anyResult : reply as Json, world.nowUs);
    };
    const sent = { asker: this.#asker, number: ++this.#asked, targets: [agent], message, onReply };
    this.#sent = sent;
    this.#send(sent, agent, 0);
    rivals.follow(drawn, () => sent === this.#sent);
  }

  #send(sent: OpenRequest, agent: string, copies: number): void {
    if (sent !== this.#sent) return;
    const { stage: { world }, open } = this.#run;
    if (copies === copiesMax || !isPresent(agent, sent.asker, world)) {
      this.#lives++;
      open.add(sent);
      return this.#plan();
    }
    world.line(sent.asker, formatRequest(agent, sent.message, sent.number));
    world.at(world.now + retryMsDefault, () => this.#send(sent, agent, copies + 1));
  }
}

/** Any client can send what a schema accepts, so a throw is a mistake unless the grid says otherwise. */
function judgeFailure({ agent, message }: Drawn, { code, why }: AnyMessage, run: Run): void {
  const { stage: { world, violated, count }, settings: { mayThrow = [] }, stackOf } = run;
  const hasThrown = code === undefined || code === "later";
  if (hasThrown ? mayThrow.includes(message.type) : blameless.includes(code)) {
    return count(`failed.${message.type}`);
  }
  if (!hasThrown) violated(`Agent "${agent}" refused ${JSON.stringify(message)}: ${why}`);
  const { fault } = world.failures.findLast(({ fault }) => messageOf(fault.error) === why) ?? {};
  const thrown = fault &&
    describeThrown(fault.error, stackOf?.(typeOf(fault.agent, world.grid) ?? "", fault.error));
  violated([
    `Agent "${agent}" threw for ${JSON.stringify(message)}: ${thrown ?? why}`,
    "Its schema accepts this message. Fix the handler, or narrow the schema. If it is meant to throw:",
    `"simulation": { "workload": { "type": "generated", "mayThrow": ${
      JSON.stringify([...mayThrow, message.type])
    } } }`,
  ].join("\n"));
}
