// The API of scripted clients: generator functions that make requests and see their answers. They
// are unrelated to the scripts of the master and of `--script`. scripted_code.ts runs them.

import type { Protocol } from "../../core/contract/agent.ts";
import type { CollectionOf, RowOf } from "../../core/contract/rows.ts";
import { simulationLimits } from "../../core/config/simulation.ts";
import { show } from "../../core/text/wording.ts";
import { fieldsOf, isObject } from "../../core/data/record.ts";
import { isAgentDefinition } from "../../core/definitions/validate_definition.ts";
import type {
  AgentAnswer,
  AgentEvent,
  AgentQuestion,
  ProtocolOf,
  RequestOf,
} from "../../core/messages/client_types.ts";
import type {
  CountOptions,
  FieldOf,
  ListedOf,
  ListResult,
  PageOptions,
  QueryOf,
  RowOptions,
} from "../../core/messages/list_types.ts";
import type { StandIn } from "../world/devices/stand_in.ts";
import { type OptionTable, validateOptions } from "../../core/text/option_table.ts";
import type { Missed } from "../../core/messages/events.ts";
import type { EmittedEvent, RowEvent } from "../../core/messages/subscribing.ts";
import type { Emitted } from "../../core/contract/activity.ts";

/**
 * What a step yields. Only a {@linkcode ScriptedContext} makes one.
 *
 * @internal
 */
export interface ScriptedInstruction {
  /** What the step waits for. */
  readonly kind: "ask" | "inspect" | "subscribe" | "sleep";
}

/** Something that a scripted client waits for, with `yield*`. */
export interface ScriptedStep<T> {
  /** Begins the step. */
  [Symbol.iterator](): Iterator<ScriptedInstruction, T, unknown>;
}

/** The events that a scripted client has subscribed to. They wait until it takes them. */
export interface ScriptedSubscription<Event> {
  /** Waits for the next event. Time is skipped as in `sleep`. */
  next(): ScriptedStep<Event>;
  /** Ends the subscription. */
  close(): void;
}

/** @internal */
type Followed = {
  readonly key: string | number | { readonly in: readonly (string | number)[] };
  readonly after?: string | undefined;
};

/** The definitions of agents, by the names that the grid has for them. */
export type ScriptedAgents = {
  readonly [name: string]: { readonly type: string; readonly protocol: Protocol };
};

/** The API that the code of a scripted client gets. */
export interface ScriptedContext<A extends ScriptedAgents = ScriptedAgents> {
  /** The client's name and number, such as `guest2`. It is unique within the run. */
  readonly name: string;
  /** The true time of day, in whole milliseconds. */
  readonly wallNow: number;
  /** A number from 0 to below 1, which the seed decides. */
  random(): number;
  /** A whole number from `least` to `most`, which the seed decides. */
  integer(least: number, most: number): number;
  /** One of the choices, which the seed decides. */
  pick<const T>(choices: readonly T[]): T;
  /** A UUID of version 4, which the seed decides. */
  uuid(): string;
  /**
   * Sends a request or a query, repeats it until it is answered, and returns the answer. A request
   * takes effect once.
   *
   * @throws {OperationError} if it fails, as with the code `taken`.
   */
  ask<N extends keyof A & string, K extends RequestOf<A[N]>>(
    agent: N,
    message: { readonly type: K } & NoInfer<AgentQuestion<ProtocolOf<A[N]>, K>>,
  ): ScriptedStep<AgentAnswer<ProtocolOf<A[N]>, K>>;
  /** Returns a page of the entities of an agent with `index`, or of rows, as `AgentClient.list` does. */
  list<
    N extends keyof A & string,
    K extends QueryOf<A[N]> | undefined = undefined,
    F extends FieldOf<A[N]> = FieldOf<A[N]>,
    R extends CollectionOf<A[N]> | undefined = undefined,
  >(
    agent: N,
    options?: PageOptions<ListedOf<A[N], R>, K, F> & RowOptions<R>,
  ): ScriptedStep<ListResult<A[N], K, F, R>>;
  /** Counts the entities or rows that `list` would find. */
  count<N extends keyof A & string, R extends CollectionOf<A[N]> | undefined = undefined>(
    agent: N,
    options?: CountOptions<ListedOf<A[N], R>> & RowOptions<R>,
  ): ScriptedStep<number>;
  /** Subscribes to events as `AgentClient.subscribe` does, and waits until that has started. */
  subscribe<N extends keyof A & string>(
    agent: N,
    options?: { readonly key?: string | number },
  ): ScriptedStep<ScriptedSubscription<AgentEvent<ProtocolOf<A[N]>> & Emitted | Missed>>;
  /** Follows the rows of some entities, in a collection with `feed`. */
  subscribe<N extends keyof A & string, R extends CollectionOf<A[N]>>(
    agent: N,
    options: Followed & { readonly rows: R },
  ): ScriptedStep<ScriptedSubscription<RowEvent<RowOf<A[N], R>>>>;
  /** Follows what the activities of some entities emit. */
  subscribe<N extends keyof A & string>(
    agent: N,
    options: Followed & { readonly emitted: true },
  ): ScriptedStep<ScriptedSubscription<EmittedEvent<AgentEvent<ProtocolOf<A[N]>>>>>;
  /**
   * Waits for at least `ms`. For a second or more, the simulator skips ahead, from alarm to alarm.
   */
  sleep(ms: number): ScriptedStep<void>;
  /** A copy of the present state of a stand-in. */
  standIn<S>(standIn: StandIn<S>): S;
  /**
   * Waits until `check` returns a truthy value, and returns that. Time is skipped as in `sleep`.
   */
  until<T>(check: () => T): ScriptedStep<Exclude<T, false | null | undefined>>;
  /** Like `until` without options, but returns undefined after `timeoutMs`. */
  until<T>(
    check: () => T,
    options: { readonly timeoutMs: number },
  ): ScriptedStep<Exclude<T, false | null> | undefined>;
}

/** A kind of client, and what each of them does. Give it to {@linkcode defineScriptedClient}. */
export interface ScriptedClient<A extends ScriptedAgents = ScriptedAgents> {
  /** A word such as `guest`. Stories call its clients `guest1`, `guest2` and so on. */
  readonly name: string;
  /**
   * The agents that the client asks, by their names in the grid. This types requests and answers.
   */
  readonly agents?: A;
  /** The least and the most clients of this kind in a run; default 1 to 3. */
  readonly clients?: readonly [least: number, most: number];
  /** What one client does, from its start to its end. A throw fails the run. */
  run(client: ScriptedContext<A>): Generator<ScriptedInstruction, unknown, unknown>;
}

/**
 * Makes a scripted client from its definition, for a module that the "simulation" of a grid names
 * under `scriptedClients`.
 *
 * @example A client that expects to see its own addition.
 * ```ts
 * import { defineAgent } from "ovid";
 * import { defineScriptedClient } from "ovid/sim";
 * import { z } from "zod";
 *
 * const counter = defineAgent({
 *   type: "counter",
 *   protocol: { add: z.object({ amount: z.int().min(1) }), total: z.object({ total: z.int() }) },
 *   requests: { add: "total" },
 *   durable: z.object({ total: z.int().default(0) }),
 *   on: {
 *     add({ durable }, { amount }, ctx) {
 *       ctx.update({ total: durable.total + amount });
 *       return { total: durable.total };
 *     },
 *   },
 * });
 *
 * const adder = defineScriptedClient({ // To be the default export of a file.
 *   name: "adder",
 *   agents: { counter },
 *   *run(client) {
 *     const amount = client.integer(1, 9);
 *     const { total } = yield* client.ask("counter", { type: "add", amount });
 *     if (total < amount) throw new Error(`the total is ${total} after adding ${amount}`);
 *   },
 * });
 * ```
 *
 * @throws {TypeError} if a part is missing or wrong.
 */
export function defineScriptedClient<A extends ScriptedAgents = ScriptedAgents>(
  definition: ScriptedClient<A>,
): ScriptedClient {
  const problem = validateScriptedClient(definition);
  if (problem !== undefined) throw new TypeError(`Cannot define a scripted client: ${problem}`);
  // The grid checks each message again when it is sent.
  return Object.freeze(definition) as unknown as ScriptedClient;
}

const clientOptions: OptionTable<ScriptedClient> = {
  name: true,
  agents: true,
  clients: true,
  run: true,
};

export function validateScriptedClient(value: unknown): string | undefined {
  if (!isObject(value)) return "it is not an object, expected { name, agents, *run(client) {} }";
  const { name, agents = {}, clients = [1, 1], run } = fieldsOf(value);
  const unknown = validateOptions(value, clientOptions);
  if (unknown !== undefined) return unknown;
  // The name gets a number appended, so "client" would clash with the generated client1 and so on.
  if (typeof name !== "string" || !/^[A-Za-z][A-Za-z_]{0,39}$/.test(name) || name === "client") {
    return `name is ${show(name)}, expected a word such as guest: up to 40 letters, and not client`;
  }
  if (!isObject(agents) || Array.isArray(agents) || isAgentDefinition(agents)) {
    return "agents is not an object of definitions, expected one such as { orders: order }";
  }
  const [wrong] = Object.entries(agents).find(([, each]) => !isAgentDefinition(each)) ?? [];
  if (wrong !== undefined) return `agents.${wrong} is not from defineAgent or defineWorkflow`;
  if (!isRange(clients)) {
    return `clients is ${
      JSON.stringify(clients)
    }, expected [least, most], from 0 to ${simulationLimits.clientsMax}`;
  }
  return Object.prototype.toString.call(run) === "[object GeneratorFunction]"
    ? undefined
    : "run is not a generator function: write *run(client), without async, and with yield* in place of await";
}

function isRange(value: unknown): boolean {
  if (!Array.isArray(value) || value.length !== 2 || !value.every(Number.isInteger)) return false;
  const [least, most] = value;
  return least >= 0 && least <= most && most <= simulationLimits.clientsMax;
}
