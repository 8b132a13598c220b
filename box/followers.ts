// What a box tells a client that follows an agent, as it says in its hello: which messages are requests, and where an agent
// on several boxes runs. The client then sends its mail there, and saves two trips between boxes. That is told only while
// the client gets mail through this box.

import type { AnyMessage } from "../core/agent.ts";
import type { Json } from "../core/data/data.ts";
import { fieldsOf } from "../core/data/record.ts";
import { whereaboutsOf, whereaboutsType } from "../core/doors.ts";
import { takesSubscribers } from "../core/events.ts";
import type { Grid } from "../core/grid.ts";
import type { Host } from "../core/host/host.ts";
import type { AgentId, BoxId } from "../core/id.ts";
import { doorOn, wholeType } from "../core/parts.ts";
import { type Served, servedBy } from "../core/served.ts";
import type { BoxOptions } from "./box_options.ts";

/** How often a client is told at most. */
const tellMs = 500;

export interface FollowerOptions {
  readonly box: BoxId;
  readonly grid: Grid;
  readonly host: Pick<Host, "stateOf">;
  readonly now: () => number;
  /** Sends the client a message of the box itself. */
  readonly tell: (message: AnyMessage) => void;
}

/**
 * What the box's hello tells a client of the agent that it follows: its requests and queries, if it has any, and whether
 * clients may subscribe. An older box says nothing of that.
 */
export function welcomeFollower(
  hello: Json | undefined,
  { box, grid: { agents }, definitions }: Pick<BoxOptions, "box" | "grid" | "definitions">,
): { readonly serves?: Served; readonly subscribes?: boolean } {
  const { follows } = fieldsOf(hello);
  if (typeof follows !== "string") return {};
  const entry = agents.get(follows as AgentId) ?? agents.get(doorOn(box, follows as AgentId));
  const definition = entry && definitions.get(wholeType(entry.type));
  const serves = definition && servedBy(definition);
  const subscribes = entry !== undefined && takesSubscribers(definition ?? {});
  const isServing = serves !== undefined && serves.requests.length + serves.queries.length > 0;
  return { ...isServing && { serves }, subscribes };
}

/** A function to call before each message to the client; undefined if it follows no agent that has a door here. */
export function follower(
  hello: Json | undefined,
  { box, grid, host, now, tell }: FollowerOptions,
): (() => void) | undefined {
  const { follows } = fieldsOf(hello);
  if (typeof follows !== "string") return undefined;
  const door = grid.agents.get(doorOn(box, follows as AgentId));
  if (door === undefined) return undefined;
  let silentUntil = -Infinity;
  return () => {
    if (now() < silentUntil) return;
    silentUntil = now() + tellMs;
    const state = host.stateOf(door.id);
    const known = state && whereaboutsOf(door, state, grid);
    if (known?.boxes.some((each) => each !== box)) tell({ type: whereaboutsType, ...known });
  };
}
