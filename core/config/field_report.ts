// The text that says what a deploy will do to the stored fields of an agent.

import { printable } from "../text/escape.ts";
import type { FieldImpact, FieldReport } from "../schema/field_check/tally.ts";
import { omissionAdvice } from "../schema/updates/upgrade_errors.ts";
import { plural, quote, shellWord } from "../text/wording.ts";

/** What happens, said of one entity and of several. */
const effects: Readonly<Record<FieldImpact["kind"], readonly [string, string]>> = {
  default: ["gains the default", "gain the default"],
  lost: ["loses its value", "lose their values"],
  overwritten: ["loses its value to upgrade()", "lose their values to upgrade()"],
  reset: ["would fail", "would fail"],
  misfit: ["does not fit", "do not fit"],
};

/** @param option The name of the option that accepts a loss. */
export function describeFields(
  { agent, isKeyed, entities, changes }: FieldReport,
  option: string,
): string {
  const [one, several] = isKeyed ? ["entity", "entities"] : ["state", "states"];
  const counted = (count: number): string => plural(count, one, several);
  const effect = changes.length === 0 ? "; none gains a default or loses a value" : "";
  const lines = changes.flatMap((change) => {
    const { path, kind, count, keys, verdict } = change;
    const more = count > keys.length ? ", ..." : "";
    const named = isKeyed || entities > 1 ? ` (${keys.map(quote).join(", ")}${more})` : "";
    const line = `  ${path}: ${counted(count)} ${effects[kind][count === 1 ? 0 : 1]}${named}`;
    if (verdict === "refused") return [line, `    error: ${adviceFor(agent, change, option)}`];
    return [verdict === "accepted" ? `${line}, accepted` : line];
  });
  return [`${agent}: ${counted(entities)} checked${effect}`, ...lines].map(printable).join("\n");
}

function adviceFor(
  agent: string,
  { kind, path, detail, renamedTo = [] }: FieldImpact,
  option: string,
): string {
  const convert = "Convert it in upgrade(), under a higher version than the data have";
  const accept = `If the fields are unrelated, drop this one there, and pass ${option} ${
    shellWord(`${agent}:${path}`)
  }`;
  if (kind === "misfit") {
    return `it ${detail ?? "has a wrong type"}. ${convert}, or let the schema accept it`;
  }
  if (kind === "reset") {
    return `upgrade() omits this field. ${omissionAdvice}`;
  }
  return `this looks like a rename to ${renamedTo.join(" or ")}. ${convert}. ${accept}`;
}
