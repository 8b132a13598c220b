// Expands the entries of a grid file that have a "count". The entry `n` becomes the ordinary agents n1, n2 and so on,
// called its members, on consecutive ports. Wherever the file names `n`, it means all of them.

import type { Target } from "../grid/grid.ts";
import { portMax } from "../contract/text.ts";
import { type AgentId, agentId, type BoxId, idLengthMax, isToken } from "../id.ts";
import { count, type Path, quote } from "../text/wording.ts";
import type { DraftEntry } from "./draft.ts";
import { type ProblemDescription, withAdvice } from "./field.ts";
import { gridLimits } from "./form.ts";
import type { Source } from "./problem.ts";

type Agents = ReadonlyMap<AgentId, DraftEntry>;

/** The members of each entry that has a count, by the name of the entry. */
export type Members = ReadonlyMap<string, readonly AgentId[]>;

/** Reports a problem at a path that begins with the name of an entry. */
type Report = (path: Path, finding: ProblemDescription, part?: "key" | "value") => void;

export function membersIn(agents: Agents): Members {
  const members = new Map<string, AgentId[]>();
  for (const { id, memberOf } of agents.values()) {
    if (memberOf !== undefined) members.getOrInsertComputed(memberOf, () => []).push(id);
  }
  return members;
}

/** From this length on, a row of numbered names is shortened. */
const rowLengthMin = 10;

/** Names with commas between them, in which a long row of members reads "n1 to n200". */
export function listNames(names: readonly string[]): string {
  const rows: string[][] = [];
  let next: string | undefined;
  for (const name of names) {
    if (name === next) rows.at(-1)?.push(name);
    else rows.push([name]);
    next = name.replace(/\d{1,9}$/, (digits) => `${Number(digits) + 1}`);
  }
  return rows.flatMap((row) => row.length < rowLengthMin ? row : `${row[0]} to ${row.at(-1)}`)
    .join(", ");
}

/** The agents of a file, with each entry that has a count replaced by its members. */
export function addMembers(written: Agents, report: Report): Agents {
  const agents = new Map<AgentId, DraftEntry>();
  for (const { count: number, ...entry } of written.values()) {
    const { id: name } = entry;
    if (number === undefined) {
      agents.set(name, entry);
      continue;
    }
    if (!isToken(`${name}${number}`)) {
      const wanted = `at most ${idLengthMax} characters with the number ${number} at its end`;
      report([name], { found: "is too long a name", wanted }, "key");
      continue;
    }
    const boxes = boxesFrom(entry, number, report);
    const ids = Array.from({ length: number }, (_, index) => agentId(`${name}${index + 1}`));
    const isTaken = (id: AgentId) => written.has(id) || agents.has(id);
    const taken = ids.find(isTaken);
    if (taken !== undefined) {
      const other = agents.get(taken)?.memberOf;
      const owner = other === undefined ? "another entry" : `an agent of ${quote(other)}`;
      const found = `stands for an agent ${quote(taken)}, which is also the name of ${owner}`;
      report([name], withAdvice(found, "Rename one of the two entries"), "key");
    }
    for (const [index, id] of ids.entries()) {
      if (!isTaken(id)) agents.set(id, { ...entry, id, box: boxes[index], memberOf: name });
    }
  }
  return agents;
}

/** The boxes of an entry's members; none if its address is invalid. */
function boxesFrom({ id, box }: DraftEntry, number: number, report: Report): BoxId[] {
  if (box === undefined) return [];
  const colon = box.lastIndexOf(":");
  const first = Number(box.slice(colon + 1));
  if (first + number - 1 > portMax) {
    report([id, "box"], {
      found: `is ${quote(box)}, so the last of ${number} boxes needs port ${first + number - 1}`,
      wanted: `a port up to ${portMax - number + 1}`,
    });
    return [];
  }
  return Array.from({ length: number }, (_, at) => `${box.slice(0, colon)}:${first + at}` as BoxId);
}

/** The agents, with the members of an entry in place of its name in every route. */
export function routeToMembers(agents: Agents, report: Report): Agents {
  const members = membersIn(agents);
  if (members.size === 0) return agents;
  let added = 0;

  function expand(targets: readonly Target[], path: Path): readonly Target[] {
    const wasWithin = added <= gridLimits.memberTargetsMax;
    for (const { agent } of targets) added += members.get(agent)?.length ?? 0;
    if (added > gridLimits.memberTargetsMax) {
      const most = count(gridLimits.memberTargetsMax, "target");
      const found = `brings the routes to entries with "count" above ${most}`;
      if (wasWithin) report(path, withAdvice(found, "Use fewer routes or lower counts"), "key");
      return [];
    }
    const names = new Set(targets.map(({ agent }) => agent));
    for (const name of names) {
      const whole = agents.get(name)?.memberOf;
      if (whole === undefined || !names.has(whole)) continue;
      const found = `names ${quote(name)}, which ${quote(whole)} already stands for`;
      report(path, withAdvice(found, "List each agent once"), "key");
    }
    return targets.flatMap((target) =>
      members.get(target.agent)?.map((agent) => ({ ...target, agent })) ?? target
    );
  }

  // The members of an entry share its routes, so N agents that all reach each other need N targets.
  const expanded = new Map<DraftEntry["routes"], DraftEntry["routes"]>();
  return new Map(Array.from(agents, ([id, entry]) => {
    const routes = expanded.getOrInsertComputed(entry.routes, (written) =>
      new Map(Array.from(
        written,
        ([route, targets]) => [route, expand(targets, [entry.owner ?? id, "routes", route])],
      )));
    return [id, { ...entry, routes }];
  }));
}

/** The source in which a member stands where its entry does, and under that name. */
export function withMembers(source: Source, agents: Agents): Source {
  const { agentsPath } = source;
  return {
    ...source,
    locate(path, part) {
      const isOfAgent = agentsPath.every((step, index) => path[index] === step);
      const name = agents.get(path[agentsPath.length] as AgentId)?.memberOf;
      const isMember = isOfAgent && name !== undefined;
      return source.locate(isMember ? path.with(agentsPath.length, name) : path, part);
    },
  };
}
