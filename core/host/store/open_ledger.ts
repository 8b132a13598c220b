// Builds the ledger of an agent without `keyedBy`, while its journal is replayed. As in open.ts, a checkpoint names the
// store, and any other ledger moves into a new one. An agent without a ledger gets no store.

import type { DurableImage } from "../../messages/envelope.ts";
import { checkpointOf } from "../records/image.ts";
import type { Ledger } from "../records/ledger.ts";
import type { LedgerSink } from "../records/replay.ts";
import { KeyedData } from "./keyed_data.ts";
import { ledgerCode } from "./ledger_code.ts";
import { readMeta } from "./meta.ts";
import { countStored, flushIfDue, type OpenOptions } from "./open.ts";

export const newLedgerData = (options: OpenOptions): KeyedData =>
  new KeyedData(options.stores.create(options.agent), undefined, ledgerCode, options);

/**
 * @param replay Replays the image, and returns the agent's own state.
 * @throws {Error} that says what cannot be read.
 */
export function* openLedger(
  image: DurableImage | undefined,
  options: OpenOptions,
  replay: (sink: LedgerSink) => Generator<void, unknown>,
): Generator<void, { own: unknown; data: KeyedData | undefined }> {
  const checkpoint = checkpointOf(image);
  const store = checkpoint && options.stores.open(checkpoint.name);
  let data = store && new KeyedData(store, readMeta(store, store.name), ledgerCode, options);
  const [first, stored] = [checkpoint?.position ?? 0, data?.position ?? 0];
  let count = 0;
  const own = yield* replay({
    import: (ledger) => checkpoint ? [] : importLedger(data = newLedgerData(options), ledger),
    apply(record) {
      if (first + ++count <= stored || stored < first) return;
      (data ??= newLedgerData(options)).replay(record, { given: {}, read: {} });
      flushIfDue(data);
    },
  });
  if (checkpoint !== undefined) countStored(checkpoint, stored, count);
  return { own, data };
}

function* importLedger(data: KeyedData, ledger: Ledger): Generator<void, void> {
  for (const _ of data.ledger.importInSlices(ledger)) yield flushIfDue(data);
  data.snapshot.markImported();
  data.touch();
}
