// Writes the statements of a step of `upgrade`, for a refusal to show.

import { anyElement, isCollection, parsePath, valuesAt } from "../schema/state/paths.ts";

/**
 * An edit to a state: it drops a field, or sets the field to the default that it has shown so far.
 */
export interface FieldEdit {
  readonly path: string;
  /** A state that has the path. It shows the kinds of the collections on the way. */
  readonly state: unknown;
  /** The `textOfDefault` to set where the field is missing. */
  readonly shown?: string;
}

/** The statements that make some edits in the variable `old`. */
export const stepCode = (edits: readonly FieldEdit[]): string => edits.map(statementOf).join(" ");

function statementOf({ path, state, shown }: FieldEdit): string {
  const steps = parsePath(path).filter((step) => step !== "*");
  let loops = "";
  let holder = "old";
  let place = holder;
  steps.forEach((step, at) => {
    holder = place;
    if (step !== anyElement) {
      const access = /^[a-z_$][\w$]*$/i.test(step) ? step : `[${JSON.stringify(step)}]`;
      place += holder !== "old" ? `?.${access}` : access === step ? `.${access}` : access;
    } else if (at < steps.length - 1) {
      const [found] = valuesAt(state, steps.slice(0, at));
      const all = isCollection(found)
        ? `${place}?.values() ?? []`
        : `Object.values<any>(${place} ?? {})`;
      place = `item${loops === "" ? "" : at}`;
      loops += `for (const ${place} of ${all}) `;
    }
  });
  if (shown === undefined) return `${loops}delete ${place};`;
  const target = place.replaceAll("?.[", "[").replaceAll("?.", ".");
  const isMissing = `${holder === "old" ? "" : `${holder} && `}${place} === undefined`;
  return `${loops}if (${isMissing}) ${target} = ${
    shown.startsWith("#") ? "EARLIER_DEFAULT" : shown
  };`;
}
