// The entries for what hosts, operators and the simulator note beside the steps of agents.

import { fieldsOf } from "../../../core/data/record.ts";
import { entityKeyOf } from "../../../core/definitions/entities.ts";
import type { Note } from "../../../core/messages/envelope.ts";
import {
  type AgentRemark,
  describeAction,
  remarkNote,
  revivalWords,
} from "../../world/service_words.ts";
import { formatValue } from "./entry.ts";
import type { Log } from "./log.ts";

/** These say why a handler has not run, or a state has changed without one. */
const warnings = [
  "mail.invalid",
  "mail.refused",
  "mail.unknown",
  "mail.unrouted",
  "activity.unfit",
  "activity.unusable",
  "answer.too_large",
  "value.too_large",
  "snapshot.differs",
  "state.misfit",
  "state.nan",
  "state.unstored",
];

export function addNote(log: Log, box: string, { agent, event, detail }: Note): void {
  const { key, action, from } = fieldsOf(detail);
  const own = agent && log.whole.nameOf(agent);
  if (event === "work.action") {
    const entity = log.entity(own ?? "", entityKeyOf(key));
    log.add("attempt", describeAction(detail), {
      entity,
      changes: action !== "retry" && action !== "hold",
    });
  } else if (event === remarkNote) {
    // Remarks that are about no agent are on wrong clocks and damaged stores.
    log.add("fault", `${box}: ${detail}`, { isUnusual: true });
  } else if (warnings.includes(event) && !log.whole.isPart(String(from))) {
    log.add("fault", `${own ?? box} notes ${event} ${formatValue(detail ?? null)}`, {
      isUnusual: true,
    });
  }
}

/** The remark of a fault that is aimed at some work belongs to the step that has begun that work. */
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
