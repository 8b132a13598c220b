// Replay: rebuilds an agent's durable state, as one value in memory, from its snapshot and records.

import { withinLimit } from "../../contract/time_limit.ts";
import { encodeData } from "../../data/data.ts";
import { readJson } from "../../data/json.ts";
import { readPieces } from "../../data/reader.ts";
import { keepShared } from "../../data/sharing.ts";
import type { AgentDefinition } from "../../definitions/define.ts";
import type { Entities } from "../../definitions/entities.ts";
import type { DurableImage } from "../../messages/envelope.ts";
import { isStoreError } from "../../store.ts";
import { loadEntity } from "./entity_row.ts";
import { countRecords, piecesOf, piecesWith, recordsOf } from "./image.ts";
import {
  applyToLedger,
  isLedgerRecord,
  type Ledger,
  ledgerField,
  ledgerOf,
  newLedger,
  ownOf,
  parseLedgerRecord,
  storedOf,
} from "./ledger.ts";
import { attrsInRecord, firstAttrsRecord, isAttrsRecord } from "./recorded_attrs.ts";
import { isEntityRow, parseEntityRow, parseRowRecord } from "./row_records.ts";
import {
  anyVersion,
  findNaN,
  nanError,
  readRecord,
  recordError,
  upgraded,
} from "./stored_state.ts";
import { completeWhole } from "../../schema/updates/updates.ts";

/** How many records are applied between two yields. */
const recordsAtOnce = 16;

/**
 * Applies an encoded record to an agent's stored state (see `storedOf` in ledger.ts). Returns the
 * new stored state, which may be another object.
 *
 * @param given See `EntityCode.given`. Only a record that holds an entity's row needs it.
 * @throws {Error} if the agent's code rejects the record.
 */
export function applyStored(
  definition: AgentDefinition,
  stored: unknown,
  record: string,
  attrs: unknown,
  given?: unknown,
): unknown {
  if (!isLedgerRecord(record)) {
    definition.apply?.(ownOf(stored), readRecord(definition, readJson(record)), attrs);
    return stored;
  }
  if (isEntityRow(record)) {
    const [key, row] = parseEntityRow(record);
    const state = loadEntity({ definition, attrs, given }, key, row);
    (ownOf(stored) as Entities).set(key, state);
    return stored;
  }
  const found = ledgerOf(stored);
  const ledger = found ?? newLedger();
  const ofCopy = parseRowRecord(record);
  if (ofCopy?.[0] === "ledger") return storedOf(ownOf(stored), withRowsOf(ledger, ofCopy[1]));
  if (ofCopy !== undefined) return stored;
  applyToLedger(ledger, parseLedgerRecord(record));
  return found === undefined ? storedOf(stored, ledger) : stored;
}

/**
 * Completes a ledger that was copied as records: merges `last`, from the final "ledger" record,
 * with the idempotency keys and the work that arrived before it.
 */
function withRowsOf({ answers: { keys }, work }: Ledger, last: Ledger): Ledger {
  const { since } = last.answers.keys;
  return { ...last, answers: { ...last.answers, keys: { ...keys, since } }, work };
}

/**
 * Receives the ledger and its records during a replay, so that they go to a store instead of
 * memory.
 */
export interface LedgerSink {
  import(ledger: Ledger): Iterable<void, void>;
  apply(record: string): void;
}

/**
 * Rebuilds an agent's stored state: its durable state, with its ledger if it has one. Yields
 * regularly, since a replay can take long.
 *
 * @param present The agent's current attrs, used where the image has no attrs record, as in
 * older data.
 * @param given The current attrs before schema validation.
 * @param sink Receives the ledger, which is then left out of the result.
 * @throws {Error} that says what cannot be read.
 */
export function* replay(
  definition: AgentDefinition,
  image: DurableImage | undefined,
  present: unknown,
  given: unknown = present,
  sink?: LedgerSink,
): Generator<void, unknown> {
  const { snapshot, copy } = image ?? {};
  // The first attrs record also applies to any records before it, which older journals have.
  let attrs = attrsInRecord(
    definition,
    firstAttrsRecord(definition, recordsOf(image)),
    given,
    present,
  );
  const version = snapshot?.version === anyVersion ? definition.version : snapshot?.version;
  const pieces = sink ? piecesWith(image, ledgerField, encodeData(newLedger())) : piecesOf(image);
  const base = version === undefined ? copy : { version, durable: yield* readPieces(pieces) };
  const isUpgrade = base !== undefined && base.version !== definition.version;
  // NaN is an error only if `upgrade` introduces it. Search first, since `upgrade` may mutate the
  // old state.
  const hadNaN = isUpgrade &&
    (yield* findNaN([ownOf(base.durable), definition.durable?.(attrs)])) !== undefined;
  // An agent without durable state ignores its snapshot, unless the snapshot has a ledger.
  const isRead = base !== undefined && (definition.durable ?? ledgerOf(base.durable)) !== undefined;
  let durable = isRead
    ? upgraded(definition, base.durable, base.version, attrs)
    : definition.durable?.(attrs);
  const nanField = isUpgrade && !hadNaN ? yield* findNaN(ownOf(durable)) : undefined;
  if (nanField !== undefined) throw nanError(nanField, `upgrade() from version ${base?.version}`);
  const ledger = ledgerOf(durable);
  if (sink !== undefined && ledger !== undefined) {
    durable = ownOf(durable);
    yield* sink.import(ledger);
  }
  const call = { kind: "function", name: "apply" };
  let index = 0;
  for (const record of recordsOf(image)) {
    if (index++ % recordsAtOnce === 0) yield;
    try {
      if (isAttrsRecord(record)) attrs = attrsInRecord(definition, record, given, present);
      else if (sink && isLedgerRecord(record) && !isEntityRow(record)) sink.apply(record);
      else {
        durable = withinLimit(
          definition,
          call,
          () => applyStored(definition, durable, record, attrs, given),
        );
      }
    } catch (error) {
      throw isStoreError(error) ? error : recordError(index, countRecords(image), error);
    }
  }
  completeWhole(definition, ownOf(durable));
  return definition.replica === undefined ? keepShared(durable) : durable;
}
