// Shortens a page of a list for a client or box of 0.3.0 or earlier, which reads shorter lines. An
// entity that is too large for that reader fails alone, so that it does not block those behind it.
// The agent cannot do this, since it does not know which links its page will cross.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { jsonLength, lengths } from "../../core/data/lengths.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { placeLength } from "../../core/host/inspect/pages.ts";
import { relayField, resultType } from "../../core/messages/inspection.ts";

const pageTypes = [resultType, "ovid.list", "ovid.entities"];

/** The message with a failure in place of each large entity; undefined if it has no such entity. */
export function shortenPage(message: AnyMessage, why: string): AnyMessage | undefined {
  if (!pageTypes.includes(message.type)) return undefined;
  const copy = structuredClone(message);
  const large = entitiesIn(copy).filter((each) => jsonLength(each) > lengths.answer);
  for (const entity of large) {
    delete entity.answer;
    entity.error = { code: "tooLarge", why: `the answer is ${why}` };
    if (jsonLength(entity) <= lengths.answer) continue;
    entity.key = `${String(entity.key).slice(0, placeLength)}…`;
  }
  return jsonLength(copy) < jsonLength(message) ? copy : undefined;
}

/** The entities of a finished page, or of a page on its way to the next shard. */
function entitiesIn(part: unknown): Record<string, unknown>[] {
  const { items, found, [relayField]: relay } = fieldsOf(part);
  if (!Array.isArray(items)) return (relay ?? found) ? entitiesIn(relay ?? found) : [];
  // Between shards, each entity is paired with its place in the list.
  return items.map((item) => Array.isArray(item) ? item[1] : item).filter((item) =>
    typeof item?.key === "string"
  );
}
