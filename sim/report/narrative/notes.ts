// Makes story entries from the notes of hosts, operators and the simulator.

import { fieldsOf } from "../../../core/data/record.ts";
import { abandonedEvent } from "../../../core/host/reports.ts";
import type { Note } from "../../../core/messages/envelope.ts";
import { stuckNote } from "../../../core/workflow/runner.ts";
import {
  type AgentRemark,
  describeAction,
  remarkNote,
  revivalWords,
} from "../../world/service_words.ts";
import { formatValue, type NarratedEntity } from "./entry.ts";
import type { Log } from "./log.ts";
import { describeStuck } from "./workflow_words.ts";
import { entityKeyOf } from "../../../core/contract/entity_key.ts";

/** The notes that explain why a handler has not run, or why a state has changed without one. */
const warnings = [
  "mail.invalid",
  "mail.refused",
  "mail.unknown",
  "mail.unrouted",
  "activity.unfit",
  "activity.unusable",
  "answer.too_large",
  "signal.unexpected",
  "snapshot.differs",
  "state.nan",
  "state.unstored",
];

export function addNote(log: Log, box: string, { agent, event, detail }: Note): void {
  const { key, action, from, hint } = fieldsOf(detail);
  const own = agent && log.whole.nameOf(agent);
  if (event === "work.action") {
    const entity = log.entity(own ?? "", entityKeyOf(key));
    log.add("attempt", describeAction(detail), {
      entity,
      changes: action !== "retry" && action !== "hold",
    });
  } else if (event === stuckNote) {
    addUntoldStuck(log, log.entity(own ?? "", entityKeyOf(key)), box, detail);
  } else if (event === abandonedEvent && typeof hint === "string") {
    log.add("attempt", hint, { entity: log.entity(own ?? "", entityKeyOf(key)), isUnusual: true });
  } else if (event === remarkNote) {
    // Remarks that name no agent are about wrong clocks and damaged stores.
    log.add("fault", `${box}: ${detail}`, { isUnusual: true });
  } else if (warnings.includes(event) && !log.whole.isPart(String(from))) {
    log.add("fault", `${own ?? box} notes ${event} ${formatValue(detail ?? null)}`, {
      isUnusual: true,
    });
  }
}

/**
 * Adds the step in which a workflow run got stuck on a former leader. A story omits the steps of
 * such a box, but this one ends the simulation.
 */
function addUntoldStuck(
  log: Log,
  entity: NarratedEntity,
  box: string,
  detail: Note["detail"],
): void {
  const { error, line } = fieldsOf(detail);
  const stuck = describeStuck(String(error), typeof line === "string" ? line : undefined);
  const last = log.entries.findLast((entry) => entry.entity === entity && entry.kind === "step");
  if (last === undefined || last.atUs === log.world.nowUs) return;
  log.add("step", `its next step, on ${box}, which no longer leads`, {
    entity,
    effects: [stuck],
    isUnusual: true,
  });
}

/** Attaches the remark of a fault that targets some work to the step that began that work. */
export function addRemark(log: Log, { agent, key, words, reviver }: AgentRemark): void {
  const cause = log.entries.findLast(({ kind, changes, entity, handler }) =>
    kind === "step" && changes && entity?.agent === agent && entity.key === key &&
    handler === (reviver ?? handler)
  );
  if (cause?.entity === undefined) return;
  const { entity } = cause;
  if (reviver !== undefined) {
    cause.effects.push(`(${revivalWords})`);
    cause.isUnusual = true;
  } else log.add("delay", words.replaceAll(` of ${entity.key}`, ""), { entity, cause });
}
