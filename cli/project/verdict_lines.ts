// The lines of `ovid check --data` about the data of each box.

import { describeOwner } from "../../core/grid/parts.ts";
import { printable } from "../../core/text/escape.ts";
import { count, plural } from "../../core/text/wording.ts";
import type { DataVerdict } from "./check_data.ts";
import { describeWaiting } from "./check_lists.ts";
import { describeUnnamed } from "../../admin/unnamed_data.ts";

const entitiesShownMax = 100;

/** One line for each agent or shard on a box, however many parts have its data, and its problems. */
export function verdictLines(verdicts: readonly DataVerdict[]): string[] {
  const ownerOf = ({ agent = "" }: DataVerdict) => describeOwner(agent);
  const titleOf = (verdict: DataVerdict) => `${ownerOf(verdict)} on ${verdict.box}`;
  /** Who first had each list of entities. The replicas of a group usually have the same one. */
  const listed = new Map<string, string>();
  const named = verdicts.filter(({ unnamed }) => unnamed === undefined);
  const ofUnnamed = verdicts.flatMap(({ box, unnamed }) =>
    unnamed === undefined
      ? []
      : `${box}: warning: nothing will serve the ${describeUnnamed(unnamed)}`
  );
  return [...Map.groupBy(named, titleOf)].flatMap(([title, parts]) => {
    const [first] = parts;
    if (first === undefined) return [];
    const faults = parts.flatMap(({ fault }) => fault ?? []);
    const fine = `${ownerOf(first)} can read its data, ${amountOf(parts)}`;
    const entities = parts.flatMap(({ entities = [] }) => entities);
    const list = entities.slice(0, entitiesShownMax)
      .map(({ key, problem }) => printable(`  ${JSON.stringify(key)}: ${problem}`)).join("\n");
    const earlier = listed.getOrInsert(list, title);
    return [
      ...(faults.length === 0 ? [fine] : faults).map((text) => `${first.box}: ${text}`),
      ...parts.flatMap(({ waiting }) =>
        waiting === undefined ? [] : `  ${describeWaiting(waiting)}`
      ),
      ...parts.flatMap(({ warning }) => warning === undefined ? [] : `  warning: ${warning}`),
      ...entities.length === 0 ? [] : [earlier === title ? list : `  as for ${earlier}`],
      ...entities.length > entitiesShownMax ? [`  --json names ${entities.length} of them`] : [],
    ];
  }).concat(ofUnnamed);
}

/** What was checked of an agent: the records after its snapshot, and its runs or entities. */
function amountOf(parts: readonly DataVerdict[]): string {
  const records = count(parts.reduce((sum, { records = 0 }) => sum + records, 0), "record");
  for (const { runCount, entityCount } of parts) {
    if (runCount !== undefined) return `${records} and ${plural(runCount, "run")}`;
    if (entityCount !== undefined) {
      return `${records} and ${plural(entityCount, "entity", "entities")}`;
    }
  }
  return records;
}
