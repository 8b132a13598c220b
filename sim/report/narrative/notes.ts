// The entries for what hosts, operators and the simulator note beside the steps of agents.

import { fieldsOf } from "../../../core/data/record.ts";
import { entityKeyOf } from "../../../core/definitions/entities.ts";
import type { Note } from "../../../core/messages/envelope.ts";
import { describeAction, remarkNote, revivalWords } from "../../world/service_words.ts";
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
  "snapshot.differs",
  "state.nan",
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
  } else if (event === remarkNote) addRemark(log, box, String(detail));
  else if (warnings.includes(event) && !log.whole.isPart(String(from))) {
    log.add("fault", `${own ?? box} notes ${event} ${formatValue(detail ?? null)}`, {
      isUnusual: true,
    });
  }
}

/** A fault that is aimed at some work says "AGENT: ... of KEY ...". It belongs to the step that has begun that work. */
function addRemark(log: Log, box: string, text: string): void {
  const [agent = ""] = text.split(": ", 1);
  // The other remarks are on wrong clocks and damaged stores.
  if (/\s/.test(agent)) return void log.add("fault", `${box}: ${text}`, { isUnusual: true });
  const words = text.slice(agent.length + 2);
  if (words.endsWith(revivalWords)) return markRevival(log, agent, words);
  const cause = log.entries.findLast(({ kind, changes, entity }) =>
    kind === "step" && changes && entity?.agent === agent &&
    (entity.key === undefined || `${words} `.replaceAll(",", " ").includes(` of ${entity.key} `))
  );
  if (cause?.entity === undefined) return;
  const { entity } = cause;
  log.add("delay", words.replaceAll(` of ${entity.key}`, ""), { entity, cause });
}

function markRevival(log: Log, agent: string, words: string): void {
  const step = log.entries.findLast(({ handler, entity, changes }) =>
    changes && entity?.agent === agent && words === `${handler} of ${entity.key} ${revivalWords}`
  );
  if (step === undefined) return;
  step.effects.push(`(${revivalWords})`);
  step.isUnusual = true;
}
