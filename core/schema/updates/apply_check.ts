// Checks that the author's `apply` leaves a state that fits its schema.
//
// The check reads the whole state, so steps skip it while the state is large. Such a step is
// acknowledged even if it stores a misfit, which the next load then refuses.

import type { Fields } from "../../data/data.ts";
import { isLarge } from "../schema.ts";
import { describeMisfit } from "../state/differences.ts";
import type { NestedDefaults } from "../state/nested_defaults.ts";

export class ApplyCheck {
  readonly #nested: NestedDefaults;
  /** The states that may have got a misfit, or have become small, since `afterStep`. */
  readonly #changed = new WeakSet<Fields>();
  /** The states that were large after their last step. */
  readonly #large = new WeakSet<Fields>();
  readonly #wideObjects = new WeakSet<object>();

  constructor(nested: NestedDefaults) {
    this.#nested = nested;
  }

  markChanged(state: Fields, isUpdate: boolean): void {
    if (!isUpdate || this.#large.has(state)) this.#changed.add(state);
  }

  /** @throws {TypeError} for a misfit, unless the state is large before and after the step. */
  afterStep(state: Fields): void {
    if (!this.#changed.delete(state)) return;
    if (!isLarge(state, this.#wideObjects)) this.#large.delete(state);
    else if (this.#large.has(state)) return;
    else this.#large.add(state);
    const misfit = this.#nested.findMisfit(state);
    if (misfit === undefined) return;
    const advice = "Make record as strict as durable, or mend apply()";
    throw new TypeError(`Cannot append: after apply(), ${describeMisfit(misfit)}. ${advice}`);
  }
}
