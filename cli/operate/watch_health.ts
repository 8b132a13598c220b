// The health of a grid, from the statuses of its boxes. A shard counts once, and one that cannot be reached is named.

import { isConfigAgent } from "../../core/grid/change.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentEntry } from "../../core/grid/grid.ts";
import { sumRuns } from "../../core/contract/run_statuses.ts";
import { pendingField, runsField } from "../../core/host/status.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import { agentOfGroup, describeGroup, groupOf, roleOf } from "../../core/grid/parts.ts";
import type { AgentHealth, Health } from "../../web/watch/protocol.ts";
import type { Look } from "./running_grid.ts";
import { failingIn, type LineOf } from "./pending.ts";
import { requestsByAgent, troublesOf } from "./troubles.ts";
import { warningsOf } from "./warnings.ts";
import type { AgentStatus } from "../../core/contract/agent.ts";
import type { BoxStatus } from "../../box/operator/status.ts";

type Statuses = ReadonlyMap<string, BoxStatus>;

/** Where an agent or a shard runs, and what it says. */
type Running = { readonly box: string; readonly says: AgentStatus };

/** For each agent, its replicas; or its own entry, if it has one box. */
export function entriesByAgent({ grid }: Look): Map<string, AgentEntry[]> {
  const whole = new WholeAgents(grid.agents.values());
  const entries = [...grid.agents.values()].filter(({ id, type }) =>
    roleOf(type) === "replica" ||
    (roleOf(type) === undefined && !whole.isPart(id) && !isConfigAgent(id))
  );
  return Map.groupBy(entries, (entry) => agentOfGroup(shardOf(entry)));
}

const shardOf = ({ id, type }: AgentEntry): string => roleOf(type) === "replica" ? groupOf(id) : id;

export function healthOf(look: Look, lineOf: LineOf): Health {
  const { answers, grid, remarks } = look;
  const up: Statuses = new Map(
    answers.flatMap((each) => "fault" in each ? [] : [[each.box, each.status]]),
  );
  return {
    boxes: answers.map(({ box }) => {
      const status = up.get(box);
      if (status === undefined) return { box, condition: "down" };
      const { awaits, version, upMs, disk } = status;
      return { box, condition: awaits.length === 0 ? "up" : "not ready", version, upMs, disk };
    }),
    agents: Array.from(
      entriesByAgent(look),
      ([agent, entries]) => healthOfAgent(agent, entries, up),
    ),
    troubles: troublesOf(answers, grid).map(({ text }) => text),
    throwing: [...requestsByAgent(answers)].filter(([, all]) =>
      all.some(({ throwing }) => throwing.length > 0)
    ).map(([agent]) => agent),
    warnings: warningsOf(answers, grid, lineOf),
    remarks,
  };
}

function healthOfAgent(agent: string, entries: readonly AgentEntry[], up: Statuses): AgentHealth {
  const shards = Array.from(Map.groupBy(entries, shardOf), ([name, own]) => (
    { name, running: findRunning(name, own, up) }
  ));
  const hasEntities = (running?: Running) => typeof running?.says.entities === "number";
  const isKeyed = shards.some(({ running }) => hasEntities(running));
  // A new leader says nothing of its shard until it has begun to take over.
  const unreached = shards.filter(({ running }) => isKeyed ? !hasEntities(running) : !running);
  const all = shards.flatMap(({ running }) => running ?? []);
  const sum = (read: (says: AgentStatus) => unknown) =>
    all.reduce((total, { says }) => total + (Number(read(says)) || 0), 0);
  const work = (field: string) => sum((says) => fieldsOf(says[pendingField])[field]);
  const reports = all.map(({ says }) => says[runsField]);
  // A shard on a box of an earlier release counts no runs, so the sum would be too low.
  const isCounted = all.every(({ says }) => runsField in says || says.entities === undefined);
  const runs = isCounted ? sumRuns(reports) : undefined;
  return {
    agent,
    shards: shards.length,
    runsOn: [...new Set(all.map(({ box }) => box))],
    unreached: unreached.map(({ name }) => describeGroup(name)),
    ...isKeyed && { entities: sum((says) => says.entities) },
    ...runs !== undefined && { runs },
    pending: work("alarms") + work("activities") + work("questions"),
    failing: sum(failingIn),
    held: work("held"),
    givenUp: work("givenUp"),
    outdated: sum((says) => says.toUpgrade && says.outdated),
    holdsWork: all.some(({ says }) => says.holdsWork === true),
    isIndexing: isKeyed && all.some(({ says }) => says.indexed !== undefined),
  };
}

function findRunning(
  name: string,
  entries: readonly AgentEntry[],
  up: Statuses,
): Running | undefined {
  const statusAt = (box: string, id: string) =>
    up.get(box)?.statuses.find(({ agent }) => agent === id);
  const positionOf = ({ box, id }: AgentEntry) => Number(statusAt(box, id)?.says.position);
  // A leader that has lost the others still calls itself one for a while.
  const leads = ({ box, id }: AgentEntry) =>
    statusAt(box, id)?.says.leader === id && !up.get(box)?.lacks?.includes(agentOfGroup(name));
  const [runner] = entries.filter((entry) => entry.id === name ? up.has(entry.box) : leads(entry))
    .sort((a, b) => positionOf(b) - positionOf(a));
  if (runner === undefined) return undefined;
  const { box, id } = runner;
  // An agent that runs and has nothing to say has no status. An executor that fails has one under its own name.
  const { life = "running", says = {}, needs } = statusAt(box, name) ??
    up.get(box)?.statuses.find((each) =>
      id !== name && groupOf(each.agent) === name && each.life !== "running"
    ) ?? {};
  // An agent may stop itself.
  return (life === "running" || life === "stopped") && needs === undefined
    ? { box, says }
    : undefined;
}
