// Decides whether a box is ready. Most obstacles pass by themselves, and the box is not ready until they have. But a
// group that lacks a majority needs other boxes to start, and a script that starts them one at a time must not wait for
// this one.

import type { AgentReport } from "../../core/host/findings.ts";
import type { InstanceStatus } from "../../core/host/handlers/instance.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { agentOfGroup, formerOf, groupOf } from "../../core/grid/parts.ts";
import { isMajority } from "../../core/grid/majority.ts";
import { titled, type Words } from "../status_report.ts";

/** An agent of the box, as its host describes it. */
export interface AgentCondition extends AgentReport {
  readonly agent: AgentId;
  readonly life: InstanceStatus;
  /** Why the agent has failed. */
  readonly failure?: string | undefined;
}

/** What a box waits for, in words. */
export interface Readiness {
  /** What the box waits for. It is ready only when this is empty. */
  readonly awaits: Words[];
  /** The agents and composites that cannot serve until other boxes are up. */
  readonly lacks: string[];
}

/** Judges the agents of a box that has no link to the boxes in `down`. */
export function readinessOf(
  agents: readonly AgentCondition[],
  grid: Pick<Grid, "agents">,
  down: ReadonlySet<BoxId>,
): Readiness {
  const boxOf = (id: string) => grid.agents.get(id as AgentId)?.box;
  const isDown = (box: BoxId | undefined) => box === undefined || down.has(box);
  const lacksMajority = (ids: readonly string[]) => {
    const up = ids.filter((id) => !isDown(boxOf(id)));
    return ids.length > 0 && !isMajority(up.length, ids.length);
  };
  const needsOthers = ({ agent, findings: { members } }: AgentCondition) => {
    const group = groupOf(agent);
    if (group === "") return members === undefined ? down.size > 0 : lacksMajority(members);
    const parts = [...grid.agents.keys()].filter((id) => groupOf(id) === group);
    const former = boxOf(formerOf(agentOfGroup(group) as AgentId));
    const beside = agents.find((each) => groupOf(each.agent) === group && each.findings.members);
    // Gobby's spares vote on its master, though their replicas are no members.
    const oneOnEachBox = [...new Map(parts.map((id) => [boxOf(id), id])).values()];
    return lacksMajority(beside?.findings.members ?? []) || lacksMajority(oneOnEachBox) ||
      (former !== undefined && isDown(former));
  };
  const awaits: Words[] = [];
  const lacks = new Set<string>();
  for (const each of agents) {
    const { agent, life, findings: { ready, needs, members = [] }, failure } = each;
    // A leader notices only after a while that it has lost the others.
    const what = lacksMajority(members) ? "a majority of its group" : needs;
    const description = [titled(agent), what === undefined ? "" : ` (it needs ${what})`];
    if (life === "failed") {
      // A failed agent keeps the box unready, or an upgrade would go on to the next box with code that fails.
      awaits.push(
        ["a restart, since ", titled(agent), ` has failed${failure ? `: ${failure}` : ""}`],
      );
    } else if (life === "idle" || life === "faulted" || ready === false) {
      awaits.push(description);
    } else if (what !== undefined) {
      if (needsOthers(each)) lacks.add(agentOfGroup(groupOf(agent)) || agent);
      else awaits.push(description);
    }
  }
  return { awaits, lacks: [...lacks] };
}

/**
 * The peers that a box must still link to before it is ready. A box takes each peer without a link for down, and
 * passes if its groups need those. But a peer may only be slow to link, and a rolling deploy would then stop it too
 * early. So the peers are asked.
 */
export async function comingLinks(
  { lacks, links }: {
    readonly lacks: readonly string[];
    readonly links: readonly { readonly peer: string; readonly up: boolean }[];
  },
  expectsLink: (peer: BoxId) => Promise<boolean>,
): Promise<BoxId[]> {
  if (lacks.length === 0) return [];
  const unlinked = links.filter(({ up }) => !up).map(({ peer }) => peer as BoxId);
  const answers = await Promise.all(unlinked.map((peer) => expectsLink(peer)));
  return unlinked.filter((_, index) => answers[index]);
}
