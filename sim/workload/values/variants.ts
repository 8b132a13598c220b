// Varies a value slightly, to find a comparison that is off by one, or a text that is not
// normalized.

import { pick, type Random } from "../../../core/random.ts";
import { fits, isName, type Scalar, type ScalarSlot, type ValueSupply } from "./scalars.ts";
import { dayMs, timeIn } from "./times.ts";

/**
 * Returns a known number, or one close to it, or to its sum or difference with another. A limit is
 * often a sum or a difference, such as what is left of a budget.
 *
 * @param others The other values of the object that `value` came from.
 */
export function nearby(
  field: ScalarSlot,
  value: Scalar,
  others: readonly Scalar[],
  random: Random,
): Scalar {
  if (typeof value !== "number") return value;
  const among = (...all: number[]) =>
    pick(random, all.filter((each) => fits(field, each))) ?? value;
  const beside = (base: number, step: number) => among(base, base, base - step, base + step);
  if (timeIn(value) !== undefined) return beside(value, random() < 0.5 ? 1 : dayMs);
  const amounts = others.filter((each) => typeof each === "number")
    .filter((each) => each !== 0 && each !== value && timeIn(each) === undefined);
  const other = pick(random, amounts) ?? Math.floor(value / 4);
  const base = random() < 0.5
    ? value
    : among(value + other, Math.abs(value - other), Math.ceil(value / 2));
  // Adding 0 turns -0, which JSON lacks, into 0.
  return beside(base, field.rule.multipleOf ?? 1) + 0;
}

/**
 * Usually returns the value itself. A text sometimes gets another case, a surrounding space, or
 * another Unicode form.
 */
export function respelled(field: ScalarSlot, value: Scalar, supply: ValueSupply): Scalar {
  const { random, spellingShare = 0 } = supply;
  if (typeof value !== "string" || spellingShare === 0 || timeIn(value) !== undefined) return value;
  // Another spelling of an id mostly names nothing, so its request is wasted.
  if (random() >= spellingShare / (isName(field.name, supply) ? 5 : 1)) return value;
  const spellings = [
    value.toUpperCase(),
    value.toLowerCase(),
    value.replace(/^./u, (first) => first.toUpperCase()),
    ` ${value}`,
    `${value} `,
    value.normalize("NFC"),
    value.normalize("NFD"),
  ];
  return pick(random, spellings.filter((each) => each !== value && fits(field, each))) ?? value;
}
