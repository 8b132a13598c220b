// `subscribe` as programs call it, so that a client and the simulator share the checks of its options, and the shape of
// its events.

import type { AnyMessage } from "../contract/agent.ts";
import { entityKeyOf, inexactKey, isInexactKey } from "../contract/entity_key.ts";
import type { RowId, RowRange } from "../contract/rows.ts";
import { fieldsOf } from "../data/record.ts";
import { changeLimits, type Resumable } from "./changes.ts";
import type { Missed } from "./events.ts";
import type { Wanted } from "./follower.ts";
import type { Topic } from "./subscriber.ts";
import type { Emitted } from "../contract/activity.ts";

/** A change of an entity's rows. `row` is the row as it is now, whether it is new or not. */
export type RowEvent<Row = Record<string, unknown>> = WithCursor<
  | { readonly type: "row"; readonly id: RowId; readonly row: Row }
  | { readonly type: "deleted"; readonly id: RowId }
  | { readonly type: "deletedRange"; readonly range: RowRange }
  | Missed
>;

/** An event that an activity of an entity has emitted. */
export type EmittedEvent<Event = AnyMessage> = WithCursor<
  { readonly type: "emitted"; readonly event: Event & Required<Emitted> } | Missed
>;

/** @internal */
type WithCursor<Change> = Change & Resumable;

/** The options that say what a subscription gets. */
interface Subject {
  readonly key?: unknown;
  readonly rows?: string | undefined;
  readonly emitted?: boolean | undefined;
  readonly after?: string | undefined;
}

/** The topic of a subscription that cannot be resumed. */
export const topicIn = ({ key }: Subject): Topic => key === undefined ? null : keyOf(key);

function keyOf(given: unknown): string {
  const key = entityKeyOf(given);
  if (key === undefined) {
    throw new TypeError(
      `Cannot subscribe to key ${JSON.stringify(given)}, expected a string or a number`,
    );
  }
  if (isInexactKey(given)) throw new RangeError(`Cannot subscribe to key ${given}: ${inexactKey}`);
  return key;
}

/** What a subscription that can be resumed follows; undefined for any other. */
export function wantedIn({ rows, emitted = false, key, after }: Subject): Wanted | undefined {
  if (rows === undefined && !emitted) {
    if (after === undefined) return undefined;
    throw new TypeError('Cannot subscribe with "after": only "rows" and "emitted" can be resumed');
  }
  if (rows !== undefined && emitted) {
    throw new TypeError('Cannot subscribe to both "rows" and "emitted". Make two subscriptions');
  }
  if (typeof (after ?? "") !== "string") {
    throw new TypeError(`Cannot subscribe after ${JSON.stringify(after)}, expected a cursor`);
  }
  const several = fieldsOf(key).in;
  const keys = [...new Set(Array.from(Array.isArray(several) ? several : [key], keyOf))];
  if (keys.length >= 1 && keys.length <= changeLimits.keys) return { rows, keys, after };
  throw new RangeError(
    `Cannot subscribe to ${keys.length} keys, expected 1 to ${changeLimits.keys}`,
  );
}
