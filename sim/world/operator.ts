// The operator of a simulated world: a client that lists entities, subscribes, and acts on pending
// work. It is connected to every box, and is no agent of the grid, so a run in which it asks nothing
// is the same as one without it.

import type { AnyMessage, Protocol } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import type { Envelope, Note } from "../../core/messages/envelope.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { type EntityView, resultType, type WorkAction } from "../../core/messages/inspection.ts";
import type { ValueCount } from "../../core/messages/list_steps.ts";
import type {
  CountByOptions,
  CountOptions,
  FieldOf,
  ListResult,
  PageOptions,
  RowOptions,
} from "../../core/messages/list_types.ts";
import { proxyOn } from "../../core/grid/parts.ts";
import { answerField, requestField } from "../../core/contract/tags.ts";
import { AgentInspector, operatorName } from "./inspections.ts";
import type { RunUntilOptions } from "./options.ts";
import { SubscriptionTable } from "../../core/messages/subscription_table.ts";
import { tickMs } from "../../core/messages/subscriber.ts";
import { eventType, subscribedType } from "../../core/messages/events.ts";

/** How long the operator waits for an answer before it asks again, through the next box. */
const retryMs = 250;

/**
 * What an operator needs of its world.
 *
 * @internal
 */
export interface OperatedWorld {
  readonly grid: Grid;
  readonly now: number;
  readonly wallNow: number;
  isUp(box: string): boolean;
  at(ms: number, act: () => void): void;
  runUntil(reached: () => boolean, options: RunUntilOptions): void;
}

/**
 * Lists the entities of a world's agents, and acts on their work. Time passes until each call has
 * its answer.
 */
export class Operator {
  /**
   * The only boxes that the operator asks; default: all.
   *
   * @internal
   */
  boxes: readonly string[] | undefined;
  /**
   * Called whenever a handler receives the result of an activity.
   *
   * @internal
   */
  onResult: (box: BoxId, note: Note) => void = () => {};
  /**
   * Is told of each durable question that takes effect.
   *
   * @internal
   */
  onQuestion: (note: Note) => void = () => {};
  readonly #world: OperatedWorld;
  readonly #visit: (box: BoxId, envelope: Envelope) => void;
  readonly #open = new Map<unknown, (answer: AnyMessage) => void>();
  readonly #subscriptions = new Map<string, SubscriptionTable>();
  #number = 0;
  #turn = 0;

  /** @internal */
  constructor(world: OperatedWorld, visit: (box: BoxId, envelope: Envelope) => void) {
    this.#world = world;
    this.#visit = visit;
  }

  /**
   * A page of the entities of an agent with `index`, or of rows, as `client.list` gives it. Waits for an index
   * that is being built.
   */
  list<K extends string | undefined = undefined, R extends string | undefined = undefined>(
    agent: string,
    options: PageOptions<Protocol, K> & RowOptions<R> = {},
  ): ListResult<Protocol, K, FieldOf<Protocol>, R> {
    return this.#inspectorOf(agent).list(options);
  }

  /** How many entities a list would find, as `client.count` gives it. */
  count(agent: string, options: CountOptions & RowOptions<string> = {}): number {
    return this.#inspectorOf(agent).count(options);
  }

  /** How many entities have each value of a field, as `client.countBy` gives it. */
  countBy(
    agent: string,
    field: string,
    options: CountByOptions & RowOptions<string> = {},
  ): ValueCount[] {
    return this.#inspectorOf(agent).countBy(field, options);
  }

  /** The sum of the numbers in a field, as `client.sum` gives it. */
  sum(agent: string, field: string, options: CountOptions & RowOptions<string> = {}): number {
    return this.#inspectorOf(agent).sum(field, options);
  }

  /** The state and the pending work of an entity, as `ovid entity` shows them. */
  entity(agent: string, key: string): EntityView {
    return this.#inspectorOf(agent).entity(key);
  }

  /** Retries, holds, releases, cancels or resolves some pending work, as `ovid work` does. */
  work(agent: string, action: WorkAction, id: string, value?: Json): void {
    this.#inspectorOf(agent).work(action, id, value);
  }

  /**
   * Repeats a question until it has a result or a failure, or until the returned function is
   * called.
   *
   * @internal
   */
  ask(agent: string, question: AnyMessage, then: (answer: AnyMessage) => void): () => void {
    const world = this.#world;
    const number = ++this.#number;
    const message = { ...question, [requestField]: [number, world.wallNow, 0] };
    const send = () => {
      if (!this.#open.has(number)) return;
      this.#send(agent, message, this.#turn++);
      world.at(world.now + retryMs, send);
    };
    this.#open.set(number, then);
    send();
    return () => void this.#open.delete(number);
  }

  /** @internal */
  subscriptionsTo(agent: string): SubscriptionTable {
    return this.#subscriptions.getOrInsertComputed(agent, () => this.#openTable(agent));
  }

  #openTable(agent: string): SubscriptionTable {
    const world = this.#world;
    let turn = 0;
    const table = new SubscriptionTable({
      agent,
      send: (request, attempt) => this.#send(agent, request, attempt > 0 ? ++turn : turn),
      ask: (query, then) =>
        void this.ask(
          agent,
          query,
          (answer) => then(answer.type === resultType ? { result: answer } : { failure: answer }),
        ),
    });
    const tick = (): void => {
      table.tick();
      world.at(world.now + tickMs, tick);
    };
    world.at(world.now + tickMs, tick);
    return table;
  }

  /**
   * Receives what a box sends to the operator.
   *
   * @internal
   */
  take(box: BoxId, { from, message }: Envelope): void {
    if (message.type !== eventType && message.type !== subscribedType) {
      return this.#takeAnswer(message);
    }
    for (const [agent, subscriptions] of this.#subscriptions) {
      if (from !== agent && from !== proxyOn(box, agent as AgentId)) continue;
      this.#world.at(this.#world.now, () => subscriptions.hear(message));
    }
  }

  #takeAnswer(answer: AnyMessage): void {
    if (answer.code === "indexing") return;
    const then = this.#open.get(answer[answerField]);
    this.#open.delete(answer[answerField]);
    // Run the callback after the box's current step.
    if (then !== undefined) this.#world.at(this.#world.now, () => then(answer));
  }

  #send(agent: string, message: AnyMessage, turn: number): void {
    const boxes = this.#boxesOf(agent).filter((box) =>
      this.#world.isUp(box) && this.boxes?.includes(box) !== false
    );
    const box = boxes[turn % boxes.length];
    if (box !== undefined) this.#visit(box, { from: operatorName, to: agent as AgentId, message });
  }

  #boxesOf(agent: string): BoxId[] {
    const { agents, boxes } = this.#world.grid;
    const id = agent as AgentId;
    return boxes.filter((box) => agents.get(id)?.box === box || agents.has(proxyOn(box, id)));
  }

  #inspectorOf(agent: string): AgentInspector {
    if (this.#boxesOf(agent).length === 0) {
      throw new RangeError(`Cannot ask ${JSON.stringify(agent)}: the grid has no such agent`);
    }
    return new AgentInspector(agent, (question) => {
      const answers: AnyMessage[] = [];
      const giveUp = this.ask(agent, question, (answer) => answers.push(answer));
      try {
        this.#world.runUntil(() => answers.length > 0, { what: `${agent} to answer an operator` });
      } finally {
        giveUp();
      }
      return answers[0] as AnyMessage;
    });
  }
}
