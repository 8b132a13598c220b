// The text that says what a deploy will do to the stored fields of an agent.

import { printable } from "../text/escape.ts";
import type { FieldImpact, FieldReport } from "../schema/field_check/tally.ts";
import { leftoverAdvice, omissionAdvice } from "../schema/updates/upgrade_errors.ts";
import { plural, quote } from "../text/wording.ts";

/** What happens, said of one entity and of several. */
const effects: Readonly<Record<FieldImpact["kind"], readonly [string, string]>> = {
  default: ["gains the default", "gain the default"],
  unused: ["has a value that the schema lacks", "have a value that the schema lacks"],
  dropped: ["gives up this field in upgrade", "give up this field in upgrade"],
  leftover: ["would fail", "would fail"],
  reset: ["would fail", "would fail"],
  misfit: ["does not fit", "do not fit"],
  rows: ["has items that become rows", "have items that become rows"],
};

export function describeFields(
  { agent, isKeyed, rows, entities, changes }: FieldReport,
): string {
  const [one, several] = rows !== undefined
    ? ["row", "rows"]
    : isKeyed
    ? ["entity", "entities"]
    : ["state", "states"];
  const counted = (count: number): string => plural(count, one, several);
  const effect = changes.length === 0 ? "; none gains a default or loses a value" : "";
  const lines = changes.flatMap((change) => {
    const { path, kind, count, keys, verdict } = change;
    const more = count > keys.length ? ", ..." : "";
    const named = isKeyed || entities > 1 ? ` (${keys.map(quote).join(", ")}${more})` : "";
    const line = `  ${path}: ${counted(count)} ${effects[kind][count === 1 ? 0 : 1]}${named}`;
    return verdict === "refused" ? [line, `    error: ${adviceFor(change)}`] : [line];
  });
  const title = rows === undefined ? agent : `${agent}, rows.${rows}`;
  return [`${title}: ${counted(entities)} checked${effect}`, ...lines].map(printable).join("\n");
}

function adviceFor({ kind, detail }: FieldImpact): string {
  if (kind === "reset") return `upgrade() omits this field. ${omissionAdvice}`;
  if (kind === "leftover") {
    return `upgrade() returns this field, which the schema lacks. ${leftoverAdvice}`;
  }
  return `it ${
    detail ?? "has a wrong type"
  }. Convert it in a step of upgrade, under a higher version than the data have, or let the schema accept it`;
}
