// Which agents of a box run activities, and whether the code that it was given fits them.

import { type AgentEntry, agentsOf, ownNameOf } from "../../core/grid/grid.ts";
import type { Host } from "../../core/host/host.ts";
import type { AgentId } from "../../core/id.ts";
import { roleOf, wholeType } from "../../core/grid/parts.ts";
import type { BoxOptions } from "../box_options.ts";
import { type ActivityCode, hasActivity, remoteStarterOf } from "../devices/attempt.ts";
import { innerViewOf } from "../../core/host/inner_view.ts";

/** An agent that declares activities, or an executor of one. */
export interface ActivityUser {
  readonly entry: AgentEntry;
  /** Its name in the grid file. */
  readonly name: AgentId;
  readonly type: string;
  /** The names of its activities. */
  readonly declared: readonly string[];
}

/** The code for the activities of an agent or an executor. */
export function activitiesOf(
  agent: AgentId,
  { grid, activities = {} }: Pick<BoxOptions, "grid" | "activities">,
): ActivityCode | undefined {
  const entry = grid.agents.get(agent);
  return entry && activities[ownNameOf(entry)];
}

/** Whether an agent with activities runs on this host, or an executor of one has begun a term. */
export function leadsActivities(host: Host): boolean {
  return host.agents.some((agent) => {
    const inspected = host.inspect(agent);
    const { system, activities } = inspected?.definition ?? {};
    if (system?.onActivity === undefined) return activities !== undefined;
    return innerViewOf(inspected)?.isIdle === false;
  });
}

export function activityUsers(
  entries: Iterable<AgentEntry>,
  definitions: BoxOptions["definitions"],
): ActivityUser[] {
  return [...entries].flatMap((entry) => {
    if ((roleOf(entry.type) ?? "executor") !== "executor") return [];
    const type = wholeType(entry.type);
    const declared = Object.keys(definitions.get(type)?.activities ?? {});
    return declared.length === 0 ? [] : [{ entry, name: ownNameOf(entry), type, declared }];
  });
}

/** What is wrong with the code for these activities, if anything. */
export function validateActivities(code: unknown, declared: readonly string[]): string | undefined {
  if (typeof code !== "object" || code === null) {
    const found = code === undefined ? "nothing" : code === null ? "null" : `a ${typeof code}`;
    return `found ${found}, expected an object with the functions ${declared.join(", ")}`;
  }
  if (remoteStarterOf(code as ActivityCode) !== undefined) return undefined;
  const missing = declared.filter((name) => !hasActivity(code as ActivityCode, name));
  return missing.length === 0 ? undefined : `there is no function ${missing.join(", ")}`;
}

/** Why an agent in a sandbox cannot have activities. */
export const noActivitiesInSandbox =
  "activities are ordinary code with all permissions; leave them to an agent without a sandbox";

const cannotRun = (name: string) => `Cannot run the activities of agent ${name}`;

/** Why the activities of an agent cannot be run, whatever their code is. */
export function validateUser(
  { name, declared }: ActivityUser,
  { hasCode, isSandboxed }: { readonly hasCode: boolean; readonly isSandboxed: boolean },
): string | undefined {
  if (isSandboxed) return `${cannotRun(name)}, which is in a sandbox: ${noActivitiesInSandbox}`;
  if (hasCode) return undefined;
  const advice = 'name its module under "activities" in the grid';
  return `${cannotRun(name)}: there is no code for ${declared.join(", ")}; ${advice}`;
}

/**
 * Refuses a box with an agent whose activities it cannot run, and code for an agent that has none.
 *
 * @throws {TypeError} for the first of these.
 */
export function requireActivities(
  { grid, box, definitions, sandboxes, activities = {} }: Pick<
    BoxOptions,
    "grid" | "box" | "definitions" | "sandboxes" | "activities"
  >,
): void {
  const here = agentsOf(grid, box);
  const users = activityUsers(here, definitions);
  for (const user of users) {
    const { name, type, declared } = user;
    const hasCode = Object.hasOwn(activities, name);
    const refusal = validateUser(user, {
      hasCode,
      isSandboxed: sandboxes?.types.has(type) ?? false,
    });
    if (refusal !== undefined) throw new TypeError(refusal);
    const problem = validateActivities(activities[name], declared);
    if (problem !== undefined) throw new TypeError(`${cannotRun(name)}: ${problem}`);
  }
  // Code for the agents of other boxes is fine, so that all can be started alike.
  const elsewhere = [...grid.agents.values()].filter((entry) => entry.box !== box);
  const known = new Set<string>([...users.map(({ name }) => name), ...elsewhere.map(ownNameOf)]);
  const needless = Object.keys(activities).find((name) => !known.has(name));
  if (needless === undefined) return;
  throw new TypeError(
    `Cannot use the activities for ${JSON.stringify(needless)}: no agent of that name declares any`,
  );
}
