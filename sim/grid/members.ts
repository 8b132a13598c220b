// Puts the members of each entry with a "count" in place of its name in a grid's "simulation", so
// that workloads and faults see only ordinary agents.

import type { Members } from "../../core/config/counted.ts";
import type { Simulation } from "../../core/config/simulation.ts";

/** The agents that these names stand for. */
export function agentsNamed(names: string | readonly string[], members: Members): string[] {
  return [names].flat().flatMap((name) => members.get(name) ?? name);
}

export function withMembersNamed(simulation: Simulation, members: Members): Simulation {
  if (members.size === 0) return simulation;
  const { workload, activities, faults, faults: { victims, disks, quorum } } = simulation;
  return {
    ...simulation,
    workload: inWorkload(workload, members),
    ...activities && { activities: inKeys(activities, members) },
    faults: {
      ...faults,
      ...victims && { victims: agentsNamed(victims, members) },
      ...disks && { disks: { ...disks, agents: agentsNamed(disks.agents, members) } },
      ...quorum && { quorum: { ...quorum, agents: agentsNamed(quorum.agents, members) } },
    },
  };
}

function inWorkload(workload: Simulation["workload"], members: Members): Simulation["workload"] {
  if (typeof workload === "string") return workload;
  if (workload.type === "terminal") {
    // A terminal has one typist.
    return { ...workload, agents: [...new Set(agentsNamed(workload.agents, members))] };
  }
  if (workload.type === "mail") return { ...workload, to: agentsNamed(workload.to, members) };
  const { to, except } = workload;
  return {
    ...workload,
    ...to && { to: agentsNamed(to, members) },
    ...except && { except: except.flatMap((name) => [name, ...requestsNamed(name, members)]) },
  };
}

/** For ENTRY.TYPE, the AGENT.TYPE of each member. */
function requestsNamed(name: string, members: Members): string[] {
  return [...members].filter(([entry]) => name.startsWith(`${entry}.`))
    .flatMap(([entry, ids]) => ids.map((id) => id + name.slice(entry.length)));
}

/** The key of one member overrides that of its entry. */
function inKeys(byName: Record<string, string>, members: Members): Record<string, string> {
  return Object.fromEntries(
    Object.entries(byName).flatMap(([name, value]) =>
      members.get(name)?.filter((id) => !Object.hasOwn(byName, id)).map((id) => [id, value]) ??
        [[name, value]]
    ),
  );
}
