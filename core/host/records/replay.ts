// Builds the durable state of an agent, as one value in memory, from what the disk holds.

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
import { anyVersion, findNaN, misread, readRecord, recordError, upgraded } from "./stored_state.ts";
import { completeWhole } from "../../schema/updates/updates.ts";

/** How many records are applied between two pauses. */
const recordsAtOnce = 16;

/**
 * Applies a record, given as text, to what is stored of an agent. Returns what is stored then: see ledger.ts.
 *
 * @throws {Error} if the agent's code refuses the record.
 */
export function applyStored(
  definition: AgentDefinition,
  stored: unknown,
  record: string,
  attrs: unknown,
): unknown {
  if (!isLedgerRecord(record)) {
    definition.apply?.(ownOf(stored), readRecord(definition, readJson(record)), attrs);
    return stored;
  }
  if (isEntityRow(record)) {
    const [key, row] = parseEntityRow(record);
    (ownOf(stored) as Entities).set(key, loadEntity({ definition, attrs }, key, row));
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

/** The ledger at the end of a copy, with the idempotency keys and the work that have come before. */
function withRowsOf({ answers: { keys }, work }: Ledger, last: Ledger): Ledger {
  const { since } = last.answers.keys;
  return { ...last, answers: { ...last.answers, keys: { ...keys, since } }, work };
}

/** Takes the ledger out of a replay. */
export interface LedgerSink {
  import(ledger: Ledger): Iterable<void, void>;
  apply(record: string): void;
}

/**
 * Builds what is stored of an agent: its durable state, with its ledger if it has one. Pauses, since that can take long.
 *
 * @param present The agent's attrs. They count only for records that an earlier release has stored without attrs.
 * @param given The same, before their schema has read them.
 * @param sink With this, the result has no ledger.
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
  // The first attrs also count for the records before them, which an earlier release has written.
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
  // Before `upgrade`, which may change the old state.
  const hadNaN = isUpgrade &&
    (yield* findNaN([ownOf(base.durable), definition.durable?.(attrs)])) !== undefined;
  // An agent without durable state reads nothing but its ledger.
  const isRead = base !== undefined && (definition.durable ?? ledgerOf(base.durable)) !== undefined;
  let durable = isRead
    ? upgraded(definition, base.durable, base.version, attrs)
    : definition.durable?.(attrs);
  const strange = isUpgrade && !hadNaN ? yield* findNaN(ownOf(durable)) : undefined;
  if (strange !== undefined) throw misread(strange, `upgrade() from version ${base?.version}`);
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
          () => applyStored(definition, durable, record, attrs),
        );
      }
    } catch (error) {
      throw isStoreError(error) ? error : recordError(index, countRecords(image), error);
    }
  }
  completeWhole(definition, ownOf(durable));
  return definition.replica === undefined ? keepShared(durable) : durable;
}
