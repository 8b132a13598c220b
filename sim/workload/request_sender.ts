// Sends the requests of one generated or scripted client. It repeats each under the same number, records it in the
// history, and judges the failures that it gets.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { GeneratedSettings } from "../../core/config/simulation.ts";
import type { Json } from "../../core/data/data.ts";
import { assert, messageOf } from "../../core/error.ts";
import { failureType } from "../../core/messages/failure.ts";
import { typeOf } from "../../core/grid/grid.ts";
import { anyResult } from "../checker/history.ts";
import type { Aim } from "./generated/knowledge.ts";
import type { GeneratedRequests } from "./generated/requests.ts";
import type { Stage } from "../search/scenario.ts";
import { describeThrown, type StackOf } from "../world/thrown.ts";
import { formatRequest, numberIn, observeLines, parseMessage } from "./asker.ts";
import { isPresent, type OpenRequest, type OpenRequests, retryMsDefault } from "./open_requests.ts";
import type { Rivals } from "./rivals.ts";

/** How many copies are sent before a request is left to `OpenRequests`. */
const copiesMax = 4;

/** The codes of failures that are no mistake of an agent. */
const blameless: readonly unknown[] = ["tooOld", "clockAhead", "deleted"];

/** The agent through which the client on this box sends. */
export const askerOn = (box: string): string => `${box}/1`;

/** A request, and the entity that it is for. */
export interface Drawn extends Aim {
  readonly message: AnyMessage;
}

/** What the senders of a run share. */
export interface Sending {
  readonly stage: Stage<never>;
  readonly settings: GeneratedSettings;
  readonly stackOf: StackOf | undefined;
  readonly requests: GeneratedRequests;
  readonly open: OpenRequests;
  readonly rivals: Rivals;
}

/** What a client hears of its requests. */
export interface SenderHooks {
  /** A request has its answer or its failure. That may come after `onFree`. */
  onReply?(reply: AnyMessage): void;
  /** The sender can take another request: the last one is answered, or left to `OpenRequests`. */
  onFree?(): void;
  /** Whether to go on repeating after the usual number of copies; default: no. */
  persists?(): boolean;
  /** Whether to stop repeating before that; default: no. */
  movesOn?(): boolean;
}

export class RequestSender {
  /** How many requests have had a reply. */
  committed = 0;
  readonly asker: string;
  readonly #box: string;
  readonly #run: Sending;
  readonly #hooks: SenderHooks;
  #asked = 0;
  /** In a history, a client has one open call at most. */
  #lives = 0;
  #sent: OpenRequest | undefined;

  constructor(box: string, run: Sending, hooks: SenderHooks) {
    this.asker = askerOn(box);
    this.#box = box;
    this.#run = run;
    this.#hooks = hooks;
    observeLines(run.stage.world, (agent, line) => {
      if (agent !== this.#sent?.asker || numberIn(line) !== this.#sent.number) return;
      this.#sent.onReply(parseMessage(line));
      this.#free();
    });
  }

  get isFree(): boolean {
    return this.#sent === undefined;
  }

  get waitsFor(): string | undefined {
    return this.#sent && `${this.#box} has no answer to ${JSON.stringify(this.#sent.message)}`;
  }

  send(drawn: Drawn): void {
    assert(this.isFree, "a client sends one request at a time");
    const { stage: { world, history, count }, rivals } = this.#run;
    const { agent, message } = drawn;
    const call = history.invoke(`${this.#box}.${this.#lives}`, message as Json, world.nowUs);
    // A model describes only the new code.
    const isEarly = world.oldBoxes.length > 0;
    const onReply = (reply: AnyMessage) => {
      this.committed++;
      if (reply.type === failureType) {
        if (reply.code === "taken" && !reply.isLater) {
          history.fail(call);
          this.#run.requests.retract(message);
        } else this.#lives++;
        // A refusal for a unique field is an ordinary outcome.
        if (reply.field !== undefined) count(`answered.${message.type}`);
        else judgeFailure(drawn, reply, this.#run);
      } else {
        count(`answered.${message.type}`);
        history.answer(call, isEarly ? anyResult : reply as Json, world.nowUs);
      }
      this.#hooks.onReply?.(reply);
    };
    const sent = { asker: this.asker, number: ++this.#asked, targets: [agent], message, onReply };
    this.#sent = sent;
    this.#repeat(sent, agent, 0);
    rivals.follow(drawn, () => sent === this.#sent);
  }

  #repeat(sent: OpenRequest, agent: string, copies: number): void {
    if (sent !== this.#sent) return;
    const { stage: { world }, open } = this.#run;
    const hasSentAll = copies >= copiesMax && !this.#hooks.persists?.();
    if (hasSentAll || this.#hooks.movesOn?.() || !isPresent(agent, sent.asker, world)) {
      this.#lives++;
      open.add(sent);
      return this.#free();
    }
    world.line(sent.asker, formatRequest(agent, sent.message, sent.number));
    world.at(world.now + retryMsDefault, () => this.#repeat(sent, agent, copies + 1));
  }

  #free(): void {
    this.#sent = undefined;
    this.#hooks.onFree?.();
  }
}

/** Any client can send what a schema accepts, so a throw is a mistake unless the grid says otherwise. */
function judgeFailure({ agent, message }: Drawn, { code, why }: AnyMessage, run: Sending): void {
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
