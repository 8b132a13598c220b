// Encodes the data of an agent that does not run, for a snapshot. No code is there to apply the
// agent's records, so they follow its state, as further pieces of its line:
//
//   AGENT 999999999999999 {"ovid.kept":{"version":1,"records":2}}  STATE  records  "RECORD"  "RECORD"
//
// The high version keeps any code from reading such a line as a state.

import type { DurableImage } from "../../core/messages/envelope.ts";
import {
  checkpointOf,
  countRecords,
  firstOf,
  piecesOf,
  recordsOf,
  storesOf,
} from "../../core/host/records/image.ts";
import type { SnapshotParts } from "../../core/host/journal/journal_format.ts";
import type { AgentId } from "../../core/id.ts";

const keptVersion = 999_999_999_999_999;
const headPattern = /^\{"ovid\.kept":\{(?:"version":(\d+),)?"records":(\d+)\}\}$/;

/** Separates the state from the records. It is not valid JSON, so no other piece equals it. */
const divider = "records";

/** The snapshot lines for the `kept` agents, and the stores that those lines refer to. */
export function packKept(
  images: ReadonlyMap<AgentId, DurableImage>,
  kept: ReadonlySet<AgentId>,
): { readonly parts: SnapshotParts; readonly names: ReadonlySet<string> } {
  const found = [...images].filter(([agent]) => kept.has(agent));
  const partOf = (image: DurableImage) =>
    image.snapshot !== undefined && countRecords(image) === 0
      ? { version: image.snapshot.version, durable: piecesOf(image) }
      : { version: keptVersion, durable: piecesWithRecords(image) };
  return {
    parts: new Map(found.map(([agent, image]) => [agent, partOf(image)])),
    names: new Set(found.flatMap(([, image]) => storesOf(checkpointOf(image)))),
  };
}

function* piecesWithRecords(image: DurableImage): Generator<string, void> {
  const head = { version: image.snapshot?.version, records: countRecords(image) };
  yield JSON.stringify({ "ovid.kept": head });
  yield* piecesOf(image);
  yield divider;
  // Quoted, since a record may have a tab.
  for (const record of recordsOf(image)) yield JSON.stringify(record);
}

/** The state and the records in one line of a snapshot. */
export interface Unpacked {
  /** The state's version; undefined if the line has no state. */
  readonly version: number | undefined;
  readonly pieces: () => Iterable<string>;
  readonly count: number;
  readonly records: () => Iterable<string>;
}

/** Reads any line of a snapshot. `read` gives its pieces. */
export function unpack(version: number, read: () => Iterable<string>): Unpacked {
  const head = version === keptVersion ? headPattern.exec(firstOf(read())) : null;
  if (head === null) return { version, pieces: read, count: 0, records: () => [] };
  return {
    version: head[1] === undefined ? undefined : Number(head[1]),
    count: Number(head[2]),
    *pieces() {
      let isHead = true;
      for (const piece of read()) {
        if (piece === divider) return;
        if (!isHead) yield piece;
        isHead = false;
      }
    },
    *records() {
      let isRecord = false;
      for (const piece of read()) {
        if (isRecord) yield JSON.parse(piece);
        else isRecord = piece === divider;
      }
    },
  };
}
