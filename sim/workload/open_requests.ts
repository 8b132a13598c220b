// The declared requests that clients have stopped waiting for. Once the faults are over they are
// repeated, and each must be answered, unless an agent still stores its caller. That agent may
// legitimately wait for an alarm, or for a request that never comes.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { fieldsOf, isObject } from "../../core/data/record.ts";
import { ledgerOf, workIn } from "../../core/host/records/ledger.ts";
import { readCaller } from "../../core/host/requests/requests.ts";
import { agentId } from "../../core/id.ts";
import { proxyOn } from "../../core/grid/parts.ts";
import type { Play, Stage } from "../search/scenario.ts";
import type { WorldEvent } from "../world/event.ts";
import { placesIn, runningAt } from "../world/workflow_runs.ts";
import type { World } from "../world/world.ts";
import { formatRequest, numberIn, observeLines, parseMessage } from "./asker.ts";

/** The name of the note for a request that was withheld from old code, which does not know it. */
export const withheld = "upgrade.withheld";

/** How long a client waits before it repeats a declared request: the default of AgentClient. */
export const retryMsDefault = 250;

/**
 * The name of the counter of the requests of a type that were still waiting at the end of a run.
 */
export const waitingMark = (type: string): string => `left waiting.${type}`;

export interface OpenRequest {
  readonly asker: string;
  readonly number: number;
  /** The agents to which repetitions of the request go, in turn. */
  readonly targets: readonly string[];
  readonly message: AnyMessage;
  onReply(reply: AnyMessage): void;
}

/** Whether an asker can send to an agent now. A grid change adds and removes agents. */
export function isPresent(name: string, asker: string, world: World): boolean {
  const { staging, grid: { agents } } = world;
  return staging === undefined || agents.has(agentId(name)) ||
    agents.has(proxyOn(world.boxOf(asker), agentId(name)));
}

export class OpenRequests {
  readonly #stage: Stage<never>;
  readonly #mayWait: readonly string[];
  /** The unanswered requests, by asker and number. */
  readonly #open = new Map<string, OpenRequest>();
  /**
   * The requests withheld from old code, by asker and type. The host has recorded each, but no
   * handler has seen it.
   */
  readonly #withheld = new Set<string>();
  /** The boxes that were healed after the faults; undefined while faults last. */
  #core: readonly string[] | undefined;
  /** The cached result of `keptCallers`; undefined if it may be stale. */
  #kept: ReadonlySet<string> | undefined;

  /** @param mayWait The types that need no answer. */
  constructor(stage: Stage<never>, mayWait: readonly string[] = []) {
    this.#stage = stage;
    this.#mayWait = mayWait;
    stage.world.observe((event) => this.#see(event));
    observeLines(stage.world, (agent, line) => {
      const name = `${agent} ${numberIn(line)}`;
      const request = this.#open.get(name);
      this.#open.delete(name);
      request?.onReply(parseMessage(line));
    });
  }

  add(request: OpenRequest): void {
    this.#open.set(nameOf(request), request);
    if (this.#core !== undefined) this.#repeat(request, 0);
  }

  /** Wraps `play` so that it also waits for the answers to the open requests. */
  awaitedBy(play: Play): Play {
    return {
      ...play,
      done: () => play.done() && this.#owed() === undefined,
      converged: () => this.#owed() === undefined,
      waitsFor: () => play.waitsFor?.() ?? describeOwed(this.#owed()),
      healed: (core) => {
        this.#core = core;
        play.healed?.(core);
        for (const request of this.#open.values()) this.#repeat(request, 0);
      },
      conclude: () => {
        for (const { message } of this.#open.values()) this.#stage.count(waitingMark(message.type));
      },
    };
  }

  #see(event: WorldEvent): void {
    if (event.kind === "append") this.#kept = undefined;
    else if (event.kind === "note" && event.note.event === withheld) {
      const { from, message } = fieldsOf(event.note.detail);
      this.#withheld.add(`${from} ${fieldsOf(message).type}`);
    }
  }

  #repeat(request: OpenRequest, turn: number): void {
    const { world } = this.#stage;
    const { asker, message, number } = request;
    world.at(world.now + Math.min(turn, 8) * retryMsDefault, () => {
      if (!this.#open.has(nameOf(request))) return;
      this.#kept = undefined;
      const targets = request.targets.filter((name) => {
        const box = world.grid.agents.get(agentId(name))?.box;
        return isPresent(name, asker, world) && (box === undefined || this.#core?.includes(box));
      });
      const target = targets[turn % targets.length];
      if (target === undefined || this.#withheld.has(`${asker} ${message.type}`)) {
        return void this.#open.delete(nameOf(request));
      }
      world.line(asker, formatRequest(target, message, number));
      this.#repeat(request, turn + 1);
    });
  }

  /** Whether a request has neither an answer nor a reason to wait. */
  isOwed(request: OpenRequest): boolean {
    return this.#open.has(nameOf(request)) &&
      !isExcused(request, this.#mayWait, () => this.#kept ??= keptCallers(this.#stage.world));
  }

  /** The oldest request that is owed an answer. */
  #owed(): OpenRequest | undefined {
    for (const request of this.#open.values()) if (this.isOwed(request)) return request;
  }
}

const nameOf = ({ asker, number }: Pick<OpenRequest, "asker" | "number">) => `${asker} ${number}`;

/**
 * Whether a declared request may stay unanswered.
 *
 * @param mayWait The types that need no answer.
 * @param kept Returns the result of {@linkcode callersKeptIn}.
 */
export function isExcused(
  request: Pick<OpenRequest, "asker" | "number" | "message">,
  mayWait: readonly string[],
  kept: () => ReadonlySet<string>,
): boolean {
  return mayWait.includes(request.message.type) || kept().has(nameOf(request));
}

function describeOwed(request: OpenRequest | undefined): string | undefined {
  if (request === undefined) return undefined;
  const { asker, message, targets } = request;
  return `${asker.split("/", 1)[0]} has no answer to ${JSON.stringify(message)}, and ${
    targets.join(" or ")
  } has neither pending work for it nor its ctx.request`;
}

function keptCallers(world: World): Set<string> {
  const states = placesIn(world.grid).map(({ entry }) => runningAt(world, entry)?.state);
  return callersKeptIn(states, world.activities.states.values());
}

/**
 * The requests that an agent could still answer, by asker and number.
 *
 * @param states The states of the agents; undefined for one that does not run.
 * @param outside The states of the stand-ins.
 */
export function callersKeptIn(
  states: Iterable<object | undefined>,
  outside: Iterable<unknown>,
): Set<string> {
  const kept = new Set<string>();
  const keepIfCaller = (part: unknown): void => {
    const { agent, number, answer } = fieldsOf(part);
    if (typeof agent === "string" && typeof number === "number" && answer !== undefined) {
      kept.add(`${agent} ${number}`);
    }
  };
  const objects = new Set<object>();
  const add = (part: unknown): void => {
    if (isObject(part)) objects.add(part);
    else keepIfCaller(readCaller(part));
  };
  for (const state of outside) add(state);
  for (const state of states) {
    if (state === undefined) continue;
    [state, fieldsOf(state).durable, ...workIn(ledgerOf(state))].forEach(add);
  }
  for (const object of objects) {
    keepIfCaller(object);
    if (fieldsOf(object).isGivenUp === true) continue;
    if (object instanceof Set || Array.isArray(object)) object.forEach(add);
    else {
      for (const pair of object instanceof Map ? object : Object.entries(object)) pair.forEach(add);
    }
  }
  return kept;
}
