// A box's log messages about the groups of its agents.

import { standingBy } from "../../agents/new_group.ts";
import type { OptionNamer } from "../../core/text/option_name.ts";
import type { BoxOptions } from "../../box/box_options.ts";

/** The notes of agents whose part in a group has changed, and what to tell the user. */
const changes: ReadonlyMap<string, string> = new Map([
  ["gobby.serves", "is Gobby's master now"],
  ["agent.upgraded", "has taken its group to the new version"],
  ["paxos.leads", "leads its group now"],
  ["vr.view_change.completed", "leads its group now"],
  // After the warning that a replica waits to rejoin, this says that it has.
  ["paxos.reconfigured", "knows the new members of its group"],
  ["vr.reconfigured", "knows the new members of its group"],
  ["vr.epoch_learned", "knows the new members of its group"],
]);

/** The options that let a box log these changes, and replicas that wait to rejoin. */
export function groupNews(
  nameOption: OptionNamer,
): Pick<BoxOptions, "news" | "warnings" | "nameOption"> {
  return { news: changes, warnings: standingBy, nameOption };
}
