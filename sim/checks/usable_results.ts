// Fails a run in which the result of an activity waits for repair. No simulated operator could repair it.

import { fieldsOf } from "../../core/data/record.ts";
import { unusableNote } from "../../core/host/work/unusable_result.ts";
import type { Stage } from "../search/scenario.ts";

export function requireUsableResults(stage: Stage<string>): void {
  stage.world.observe((event) => {
    if (event.kind !== "note" || event.note.event !== unusableNote) return;
    // The upgrade may bring the schema that accepts the result.
    if (stage.world.oldBoxes.includes(event.box)) return;
    const { name, error } = fieldsOf(event.note.detail);
    stage.violated(
      `Activity ${name} of ${event.note.agent} waits for repair: ${error}\n` +
        "Change its `output`, or what its stand-in returns.",
    );
  });
}
