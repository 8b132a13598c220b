// Groups the refusals of `workflow.repair` in `ovid send --where`, in bounded memory. Each refusal
// has its own run's values, so refusals are alike if they offer the same choices.

import type { RepairChoice, RepairRefusal } from "../../core/contract/repair_choices.ts";
import { plural } from "../../core/text/wording.ts";
import { sharedStampOf } from "../../core/workflow/run_stamp.ts";
import { pastable } from "../grid/next_command.ts";
import type { ParsedArguments } from "../shell/command.ts";
import { describeRefusal } from "./refusal.ts";

/** How many groups with choices are shown, as many without choices, and how many keys of each. */
export const shownMax = { groups: 8, keys: 5 } as const;

/** A group of similar refusals, with the refusal of its first key as the example. */
export type RefusalGroup = RepairRefusal & { count: number; readonly keys: string[] };

export class RefusalGroups {
  readonly #withChoices = new Map<string, RefusalGroup>();
  /**
   * Refusals without choices are grouped by their text, which may differ for each run. They have
   * their own map, so that they cannot crowd out the others.
   */
  readonly #withoutChoices = new Map<string, RefusalGroup>();
  #ungrouped = 0;

  add(key: string, { error, choices }: RepairRefusal): void {
    const refusal = { error, choices: choices.map(forBatch) };
    const [groups, id] = refusal.choices.length > 0
      ? [this.#withChoices, JSON.stringify(refusal.choices)]
      : [this.#withoutChoices, refusal.error];
    if (!groups.has(id) && groups.size >= shownMax.groups) return void this.#ungrouped++;
    const group = groups.getOrInsert(id, { count: 0, keys: [], ...refusal });
    group.count++;
    if (group.keys.length < shownMax.keys) group.keys.push(key);
  }

  /** All groups, largest first. */
  list(): RefusalGroup[] {
    return [...this.#withChoices.values(), ...this.#withoutChoices.values()]
      .sort((a, b) => b.count - a.count);
  }

  /** @param sent How many runs the request went to. */
  describe(call: ParsedArguments, sent: number): string[] {
    const lines = this.list().flatMap((group) => [
      "",
      headingOf(group),
      ...describeRefusal(group, call),
    ]);
    if (this.#ungrouped > 0) lines.push("", `${plural(this.#ungrouped, "other run")} refused too`);
    if (this.#withChoices.values().some(({ count }) => count < sent)) {
      lines.push(
        "",
        "Each command goes to all runs that match, not only to those of its refusal.",
        'To reach fewer, add a --where, or give the message a "key" in place of --where.',
      );
    }
    return lines;
  }
}

/** A choice with only that part of its stamp which other runs in the same state share. */
function forBatch({ stamp: own, ...choice }: RepairChoice): RepairChoice {
  const stamp = own === undefined ? undefined : sharedStampOf(own);
  return { ...choice, ...stamp !== undefined && { stamp } };
}

function headingOf({ count, keys }: RefusalGroup): string {
  const words = keys.map(pastable);
  if (count === 1) return `1 run refused: ${words[0]}`;
  const more = count > keys.length ? ` and ${count - keys.length} more` : "";
  return `${count} runs refused: ${words.join(", ")}${more}. The answer of ${words[0]}:`;
}
