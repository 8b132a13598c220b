// The key `compatibility`, which the grid texts in data of formats 5 to 7 may have. It has no
// effect, but the fingerprint of such a text covers it. So a stored text keeps the key, and a grid
// file must not have it.

import { type Field, withAdvice } from "../field.ts";

export const compatibilityKey = "compatibility";

const removal = "Delete the key; stored data need no change";

const stepsFrom01 =
  'First mend the code by the table under "The key compatibility" in docs/reference/upgrading.md: ' +
  "above all, flow.restart runs finally blocks in new runs. Then delete the key, and mend what " +
  "`ovid check` finds in the data. Open runs keep their rules";

/** Returns the key's value in a stored text. In a grid file, reports the key with the upgrade steps. */
export function readCompatibility(field: Field, isStored: boolean): string | undefined {
  if (isStored) return String(field.value);
  const steps = field.value === "0.1" ? stepsFrom01 : removal;
  return field.reportKey(
    withAdvice("is not supported, since all agents follow one set of rules", steps),
  );
}
