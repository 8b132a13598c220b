// Spreads the leaders of a grid's groups over its boxes. Each group gets a leader order: first its preferred leader, then
// the replica that takes over when that one is lost, and then the others.
//
// Each box works the orders out from its grid. They are not stored, and no part of the fingerprint, so a later release may
// choose others. They ignore the order of the file's entries, as the fingerprint does.

import { type AgentId, type BoxId, compareBytes } from "../id.ts";
import type { AgentEntry, Grid } from "./grid.ts";
import { groupOf, roleOf } from "./parts.ts";

/** The executors of one group, in the order of its boxes. */
type Executors = readonly AgentEntry[];

/** How many groups each box leads. */
type Loads = Map<BoxId, number>;

/** The replicas of each group in their leader order. A group is left out if it may lead anywhere. */
export function leaderOrdersOf({ agents }: Pick<Grid, "agents">): Map<string, AgentId[]> {
  const loads: Loads = new Map();
  const leaders = chooseLeaders([...agents.values()], loads);
  const orders = new Map<string, AgentId[]>();
  for (const ofOneBox of Map.groupBy(leaders, ([, { box }]) => box).values()) {
    const loadsAfterLoss = new Map(loads);
    for (const [executors, leader] of ofOneBox) {
      const others = executors.filter((each) => each !== leader);
      const successor = takeLeastLoaded(others, loadsAfterLoss) ?? leader;
      const inOrder = new Set([leader, successor, ...others]);
      orders.set(groupOf(leader.id), Array.from(inOrder, ({ attrs }) => attrs.replica as AgentId));
    }
  }
  return orders;
}

/** The preferred leader of each group that has one. The grid names that of a shard, and other groups even out the loads. */
function chooseLeaders(entries: readonly AgentEntry[], loads: Loads): Map<Executors, AgentEntry> {
  const all = entries.filter(({ type }) => roleOf(type) === "executor");
  const groups = [...Map.groupBy(all, ({ id }) => groupOf(id))]
    .sort(([a], [b]) => compareBytes(a, b)).map(([, executors]) => executors);
  const leaders = new Map<Executors, AgentEntry>();
  function choose(executors: Executors, among: Executors): void {
    const leader = takeLeastLoaded(among, loads);
    if (leader !== undefined) leaders.set(executors, leader);
  }
  for (const own of groups) choose(own, own.filter(({ attrs }) => attrs.preferred === true));
  // Each stage of a change has other loads, and each move of a leader is a pause.
  if (entries.some(({ type, handover }) => handover || roleOf(type) === "reconfigurer")) {
    return leaders;
  }
  const byBox = Map.groupBy(all, ({ box }) => box);
  const sharesBox = (own: Executors) => own.some(({ box }) => byBox.get(box)?.length !== 1);
  const open = groups.filter((own) => !leaders.has(own) && sharesBox(own));
  for (const own of open.sort((a, b) => a.length - b.length)) choose(own, own);
  return leaders;
}

/** Picks the first executor whose box leads the fewest groups, and counts one more for that box. */
function takeLeastLoaded(executors: Executors, loads: Loads): AgentEntry | undefined {
  const loadOf = ({ box }: AgentEntry) => loads.get(box) ?? 0;
  const [least] = executors.toSorted((a, b) => loadOf(a) - loadOf(b));
  if (least !== undefined) loads.set(least.box, loadOf(least) + 1);
  return least;
}
