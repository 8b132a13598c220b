// The store of an agent with `keyedBy` whose host has no disk for it: in a sandbox, in the explorer, beside a journal
// without stores, or in a group whose replicas have no stores yet. No snapshot can name such a store. So a snapshot has all
// entities as one value of one version, and each start fills a new store from that.

import { Capture, type Slicing } from "../../data/capture.ts";
import { copyData } from "../../data/data.ts";
import type { Entities } from "../../definitions/entities.ts";
import type { DurableImage } from "../../messages/envelope.ts";
import { anyVersion } from "../records/stored_state.ts";
import { withoutStore } from "../store/export.ts";
import { ledgerOf, ownOf } from "../records/ledger.ts";
import { KeyedData } from "../store/keyed_data.ts";
import { flushIfDue, openData, type OpenOptions } from "../store/open.ts";
import type { AgentData } from "../store/overlay.ts";
import { wholeOf } from "../store/view.ts";

const entitiesAtOnce = 64;

/**
 * Makes such a store. Pauses, since that can take long.
 *
 * @param stored The whole state that a replay of `image` has given.
 */
export function* memoryDataOf(
  stored: unknown,
  image: DurableImage | undefined,
  options: OpenOptions,
): Generator<void, KeyedData> {
  try {
    return yield* filled(stored, options);
  } catch (error) {
    if (!(error instanceof TypeError || error instanceof RangeError)) throw error;
    // An entity is not plain data. As on a disk, its row must keep its records.
    const whole = withoutStore(image);
    if (whole?.snapshot?.version !== anyVersion) return yield* openData(whole, options);
    const snapshot = { ...whole.snapshot, version: options.code.definition.version };
    return yield* openData({ ...whole, snapshot }, options);
  }
}

function* filled(stored: unknown, options: OpenOptions): Generator<void, KeyedData> {
  const data = new KeyedData(
    options.stores.create(options.agent),
    undefined,
    options.code,
    options,
  );
  for (const [key, state] of ownOf(stored) as Entities) {
    data.entities.import(key, state);
    // Encodes the row now, so that no later flush can fail.
    data.entities.rowOf(key);
    flushIfDue(data);
    if (data.entities.size % entitiesAtOnce === 0) yield;
  }
  const ledger = ledgerOf(stored);
  if (ledger !== undefined) data.ledger.import(ledger);
  return data;
}

/** Captures a copy of the whole state, since a capture cannot guard the entities in a cache. */
export function captureWhole(data: AgentData, slicing: Slicing | undefined): Capture {
  const whole = wholeOf(data);
  try {
    return new Capture(copyData(whole), slicing);
  } catch {
    // The capture tells its reader what is not plain data.
    return new Capture(whole, slicing);
  }
}
