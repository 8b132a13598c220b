// Refuses a journal whose replay makes NaN, as when `apply` calculates with a field that older
// records lack. If `durable` is a schema, that decides instead where NaN may be.

import type { DurableImage } from "../../messages/envelope.ts";
import { rowKeyOf } from "../../store.ts";
import { ownOf } from "../records/ledger.ts";
import { countRecords, piecesOf } from "../records/image.ts";
import { findNaN, nanError } from "../records/stored_state.ts";
import type { KeyedData } from "../store/keyed_data.ts";
import type { StoreOwner } from "../store/storage.ts";

const mayHaveNaN = (encoded = ""): boolean => encoded.includes('"NaN"');

/**
 * @param stored What the replay has made, unless that is in the entities of `data`.
 * @throws {Error} if it has NaN, and neither the initial state nor the one before the records had.
 */
export function* requireNoNewNaN(
  { definition, attrs }: StoreOwner,
  image: DurableImage | undefined,
  stored: unknown,
  data: KeyedData | undefined,
): Generator<void, void> {
  if (definition["~updates"] !== undefined) return;
  const states = data?.entities.changedStates ?? [[undefined, ownOf(stored)] as const];
  for (const [key, state] of states) {
    const field = yield* findNaN(state);
    if (field === undefined) continue;
    const before = key === undefined
      ? [...piecesOf(image)].join("")
      : data?.rows.get("entity", rowKeyOf(key));
    const initial = (definition["~entity"] ?? definition).durable?.(attrs);
    if (mayHaveNaN(before) || (yield* findNaN([initial, image?.copy?.durable]))) continue;
    const place = key === undefined ? field : `${field} of entity ${JSON.stringify(key)}`;
    throw nanError(place, `${countRecords(image)} records`);
  }
}
