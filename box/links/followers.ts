// Informs a client about the agent that it follows, which its hello names: which messages are requests, and where an
// agent on several boxes runs. The client then sends its mail there, and saves two trips between boxes. It learns that
// location only while it gets mail through this box. The box repeats its hello after each stage of a change, and after
// each reload.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { whereaboutsOf, whereaboutsType } from "../../core/grid/proxies.ts";
import { takesSubscribers } from "../../core/messages/events.ts";
import { type AgentEntry, isOn } from "../../core/grid/grid.ts";
import type { AgentId } from "../../core/id.ts";
import { movedType, type Moves } from "../../core/messages/moves.ts";
import { proxyOn, roleOf, wholeType } from "../../core/grid/parts.ts";
import type { Served } from "../../core/contract/definition.ts";
import { servedBy } from "../../core/messages/served.ts";
import type { BoxOptions } from "../box_options.ts";
import { describeAbsence, movesFor } from "./moves.ts";
import type { OperatedBox } from "../operator/service.ts";

/** The shortest interval between two notices to a client of where its agent runs. */
const tellMs = 500;

export interface FollowerOptions extends OperatedBox {
  /** Sends the client a message of the box itself. */
  readonly tell: (message: AnyMessage) => void;
}

/**
 * What the box's hello tells a client of the agent that it follows: its requests and queries, if it has any, and whether
 * clients may subscribe and inspect, or that the box lacks the agent.
 */
export function welcomeFollower(
  hello: Json | undefined,
  options: BoxOptions,
  restored: string | undefined,
): {
  readonly serves?: Served;
  readonly subscribes?: boolean;
  readonly inspects?: boolean;
  readonly moves?: Moves;
  readonly lacks?: string;
  /** With `lacks`: whether a change may be about to bring the agent. */
  readonly mayGet?: boolean;
} {
  const { box, grid: { agents }, definitions } = options;
  const moves = movesFor(hello, options, restored);
  const { follows } = fieldsOf(hello);
  if (typeof follows !== "string") return { ...moves && { moves } };
  const entry = agents.get(follows as AgentId) ?? agents.get(proxyOn(box, follows as AgentId));
  const definition = entry && definitions.get(wholeType(entry.type));
  const serves = definition && servedBy(definition);
  const subscribes = entry !== undefined && takesSubscribers(definition ?? {});
  const isServing = serves !== undefined && serves.requests.length + serves.queries.length > 0;
  const inspects = entry?.box === box && (roleOf(entry.type) ?? "proxy") === "proxy";
  const lacks = describeAbsence(follows as AgentId, options);
  const mayGet = Boolean(options.stageDriver?.standsBy || options.stageDriver?.isUnsettled);
  const served = { ...isServing && { serves }, subscribes, inspects };
  return { ...served, ...moves && { moves }, ...lacks && { lacks, mayGet } };
}

/** A client of a box, which may follow some of its agents. */
export class Follower {
  readonly #hello: Json | undefined;
  readonly #parts: FollowerOptions;
  /** This box's proxy of the followed agent, if there is one. */
  #proxy: AgentEntry | undefined;
  #silentUntil = -Infinity;
  /** Set if the box lacks that agent: whether the grid was changing when the client was last told. */
  #absence: { readonly isUnsettled: boolean | undefined } | undefined;

  constructor(hello: Json | undefined, parts: FollowerOptions) {
    this.#hello = hello;
    this.#parts = parts;
    this.#findAgent();
  }

  /** Tells the client where its agent runs, if that is due. Call it before each message to the client. */
  guide(): void {
    const proxy = this.#proxy;
    if (proxy === undefined) return;
    const { options, host, clock, tell } = this.#parts;
    if (clock.now() < this.#silentUntil) return;
    this.#silentUntil = clock.now() + tellMs;
    const { box, grid } = options();
    const state = host.stateOf(proxy.id);
    const known = state && whereaboutsOf(proxy, state, grid);
    if (known?.boxes.some((each) => each !== box)) tell({ type: whereaboutsType, ...known });
  }

  /** Updates the client after the grid or the code has changed. For `restored`, see `Moves.restored`. */
  follow(restored: string | undefined): void {
    const { options, tell } = this.#parts;
    const wasAbsent = this.#absence !== undefined;
    this.#findAgent();
    this.#silentUntil = -Infinity;
    const welcome = welcomeFollower(this.#hello, options(), restored);
    if (wasAbsent || welcome.moves || welcome.serves) tell({ type: movedType, ...welcome });
  }

  /** Whether a change has begun or settled since the client was told of an agent that the box lacks. */
  get isOutdated(): boolean {
    return this.#absence !== undefined &&
      this.#absence.isUnsettled !== this.#parts.options().stageDriver?.isUnsettled;
  }

  #findAgent(): void {
    const { box, grid, stageDriver } = this.#parts.options();
    const { follows } = fieldsOf(this.#hello);
    if (typeof follows !== "string") return;
    this.#proxy = grid.agents.get(proxyOn(box, follows as AgentId));
    const isHere = isOn(box, follows as AgentId, grid);
    this.#absence = isHere ? undefined : { isUnsettled: stageDriver?.isUnsettled };
  }
}
