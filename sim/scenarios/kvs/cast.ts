// The key-value store in golden transcripts: one durable replica, `store`, and clients c1, c2 and
// so on, each on a box of its own name. The terminal of client c1 is the agent c1_user.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import type { Json } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { type Cast, defineCast, formatFields, formatKind } from "../../stories/cast.ts";
import { namesOf } from "../suite.ts";
import { kvsAgents, kvsGrid } from "./scenario.ts";

/** The low 24 bits of a session's number are random, so transcripts divide it by this. */
const sessionRandomRange = 2 ** 24;

/** The built-in cast `kvs`. */
export const kvsCast: Cast = defineCast({
  name: "kvs",
  options: { clients: 1 },
  grid: ({ clients }) =>
    kvsGrid(namesOf("c", clients).map((id) => ({ tty: `${id}_user`, client: id, box: id, id }))),
  definitions: kvsAgents,
  ask: (client, words) => ({ agent: `${client}_user`, line: words.join(" ") }),
  message: formatMessage,
  record: formatRecord,
  views: { state: (state) => formatFields({ entries: Reflect.get(state, "durable").entries }) },
  shown: () => ["store"],
});

function formatMessage(
  { type: _, origin, session, request, key, value, outcome }: AnyMessage,
): string {
  const mark = `${origin}/${Math.floor(Number(session) / sessionRandomRange)}/${request}`;
  if (outcome !== undefined) return `${mark} ${formatKind(fieldsOf(outcome))}`;
  return [mark, key, value].filter((word) => word !== undefined).join(" ");
}

/** A record of a put at the replica, or of a client's new session. */
type ShownRecord = {
  readonly key?: string;
  readonly value?: string;
  readonly session?: number;
  readonly mark?: { readonly origin: string; readonly session: number; readonly request: number };
};

function formatRecord(record: Json): string {
  const { key, value, session, mark } = record as ShownRecord;
  if (key === undefined) {
    return formatFields({ session: Math.floor(Number(session) / sessionRandomRange) });
  }
  const by = mark &&
    ` for ${mark.origin}/${Math.floor(mark.session / sessionRandomRange)}/${mark.request}`;
  return `put ${key} ${value}${by ?? ""}`;
}
