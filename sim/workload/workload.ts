// A workload: the clients of a grid in simulated runs. The grid's "simulation" says what must be
// true of the answers, and which faults happen.

import type { Json } from "../../core/data/data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { PlainAgent } from "../world/plain_grid.ts";
import {
  type Play,
  type Scenario,
  type Sizes,
  type Stage,
  validateSizes,
} from "../search/scenario.ts";
import { type OptionTable, validateOptions } from "../../core/text/option_table.ts";

/** A request of a client in an exploration. */
export interface Asked {
  /** The agent at whose terminal the request is typed. */
  readonly agent: string;
  /** What is typed: several lines if the request is sent to several agents. */
  readonly lines: readonly string[];
  /** What is typed if the client repeats the request; default: nothing. */
  readonly again?: readonly string[];
  /** The request as the model takes it. Without it, the client awaits no answer. */
  readonly operation?: Json | undefined;
  /** Whether the model checks this request; default: true. */
  readonly isJudged?: boolean;
  /**
   * The result that a printed line stands for; undefined if the line does not answer this request.
   */
  resultOf?(printed: string): Json | undefined;
  /**
   * Whether the request has an unusual key or amount, and so counts towards the bound `draws`.
   *
   * @internal
   */
  readonly isUnusual?: boolean;
  /**
   * Replaces `again` and `resultOf`.
   *
   * @internal
   */
  readonly conduct?: Conduct;
}

/**
 * How a call ends. With `unknown` it may take effect at any time, or never.
 *
 * @internal
 */
export type CallEnding =
  | { readonly kind: "answered"; readonly result: Json }
  | { readonly kind: "noEffect" }
  | { readonly kind: "unknown" }
  | { readonly kind: "violation"; readonly what: string };

/**
 * What an explored client does while it waits for the answer to a request.
 *
 * @internal
 */
export interface Conduct {
  /** The ways to repeat the request, each as the lines to type. */
  readonly repetitions: readonly (readonly string[])[];
  /** Whether the answer is still needed once the client gives up; undefined if it never does. */
  readonly afterGivingUp?: "awaits" | "forgets";
  /**
   * How a printed line ends the call; undefined if it does not. `isLate` says that the client has
   * given up.
   */
  outcomeOf(
    printed: string,
    call: { readonly copies: number; readonly isLate: boolean },
  ): CallEnding | undefined;
  /** Whether the request may stay unanswered, given the callers that agents have stored. */
  isExcused?(kept: () => ReadonlySet<string>): boolean;
}

/** What clients ask of a grid. Give it to {@linkcode defineWorkload}. */
export interface Workload<S extends string = string> {
  /** The sizes of a run: a seed draws from these ranges, and shrinking goes towards the minimum. */
  readonly sizes: { readonly [K in S]: readonly [least: number, most: number] };
  /** Agents that are added to the grid to make requests; their boxes do not crash. */
  agents?(sizes: Sizes<S>): { readonly [id: string]: PlainAgent };
  /** The types of these agents. */
  readonly definitions?: readonly AgentDefinition[];
  /**
   * Counters that some runs of a batch must reach, besides those that the grid file names; see
   * `Scenario.sometimes`.
   */
  readonly sometimes?: Scenario["sometimes"];
  /**
   * The requests that a client may make next; an exploration tries each. `client` and `turn` count
   * from 0, and `number` counts the requests of all clients from 1. Without this function the grid
   * cannot be explored.
   */
  asks?(client: number, turn: number, sizes: Sizes<S>, number: number): readonly Asked[];
  /** Begins the workload of one run. The world has started, and no time has passed. */
  play(stage: Stage<S>): Play;
}

const workloadOptions: OptionTable<Workload> = {
  sizes: true,
  agents: true,
  definitions: true,
  sometimes: true,
  asks: true,
  play: true,
};

/**
 * Makes a workload from its definition, for a module that the "simulation" of a grid names.
 *
 * @example Types numbers, and counts what is printed.
 * ```ts
 * import { defineWorkload } from "ovid/sim";
 *
 * const counting = defineWorkload({ // To be the default export of a file.
 *   sizes: { lines: [1, 9] },
 *   play({ world, sizes }) {
 *     for (let i = 1; i <= sizes.lines; i++) world.at(10 * i, () => world.line("echo", `${i}`));
 *     return {
 *       committed: () => world.printed("echo").length,
 *       done: () => world.printed("echo").length >= sizes.lines,
 *     };
 *   },
 * });
 * ```
 *
 * @throws {TypeError} if the definition contradicts itself.
 */
export function defineWorkload<const S extends string>(workload: Workload<S>): Workload {
  const problem = validateWorkload(workload);
  if (problem !== undefined) throw new TypeError(`Cannot define a workload: ${problem}`);
  return Object.freeze(workload);
}

export function validateWorkload(value: unknown): string | undefined {
  if (typeof value !== "object" || value === null) return "it is not an object";
  const unknown = validateOptions(value, workloadOptions);
  if (unknown !== undefined) return unknown;
  const { sizes, agents, definitions, play } = value as Partial<Workload>;
  const problem = validateSizes(sizes);
  if (problem !== undefined) return problem;
  if (agents !== undefined && typeof agents !== "function") return "agents is not a function";
  if (definitions !== undefined && !Array.isArray(definitions)) return "definitions is not a list";
  return typeof play === "function" ? undefined : "play is not a function";
}

/** A client that makes one request after the other. */
export interface WorkloadClient {
  /** How many of the client's requests were answered. */
  readonly committed: number;
  /** Whether the client waits for nothing, and will make no more requests. */
  readonly done: boolean;
  /** What the client waits for, in words; undefined if nothing. */
  readonly waitsFor: string | undefined;
  readonly box: string;
  /** Makes one more request now, unless an answer is awaited. See `Play.call` for `servers`. */
  askNow(servers?: readonly string[]): void;
  /** Called when the faults are over for the boxes in `core`. */
  heal(core: readonly string[]): void;
}

/** Makes a `Play` from clients. It is done once each has had an answer after the faults. */
export function playOf(clients: readonly WorkloadClient[]): Play {
  let over = false;
  return {
    committed: () => clients.reduce((sum, { committed }) => sum + committed, 0),
    done: () => over && clients.every(({ done }) => done),
    waitsFor: () => clients.map(({ waitsFor }) => waitsFor).find((each) => each !== undefined),
    call: (box, servers) =>
      clients.filter((client) => client.box === box).forEach((each) => each.askNow(servers)),
    healed(core) {
      over = true;
      for (const client of clients) client.heal(core);
    },
  };
}
