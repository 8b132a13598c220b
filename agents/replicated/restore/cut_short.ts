// Ends a handover whose source is lost, so that the target opens with what has arrived. A copy of rows is exact up to some
// key. A text is of use only once it has the whole state.

import { finish } from "../../../core/data/capture.ts";
import { encodeData, type Json } from "../../../core/data/data.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { arrivedRecord } from "../../../core/host/records/row_records.ts";
import { hasRows } from "../../../core/host/store/storage.ts";
import {
  type Arrival,
  arrivalField,
  type Piece,
  readArrival,
} from "../../../core/host/transfer/arrival.ts";
import type { DurableImage } from "../../../core/messages/envelope.ts";
import { followedBy } from "../../group/offline.ts";
import { type Journal, layoutOf } from "../log/journal.ts";

/** What an importer has stored, as data that its agent can start with; undefined if nothing of use has arrived. */
export function cutShort(
  image: DurableImage,
  definition: AgentDefinition,
): DurableImage | undefined {
  if (hasRows(image)) return followedBy(image, [arrivedRecord]);
  const pieces = lastPiecesOf(finish(readArrival(image, definition)).arrival);
  return pieces && followedBy(image, pieces.map((piece) => encodeData({ [arrivalField]: piece })));
}

/** The operation that opens a group which awaits a handover; undefined if nothing of use has arrived. */
export function openingOf(journal: Journal): Json | undefined {
  const { term, arrival = [] } = journal;
  if (layoutOf(journal).stored?.isArriving) return { kind: "rows", term, records: [arrivedRecord] };
  const pieces = lastPiecesOf(arrival);
  return pieces && { kind: "arrive", term, pieces } as Json;
}

function lastPiecesOf(arrival: Arrival): Piece[] | undefined {
  const canEnd = arrival.every((share) => share !== null && "stored" in share && share.rest === "");
  if (arrival.length === 0 || !canEnd) return undefined;
  return arrival.flatMap((share, source) =>
    share?.isWhole ? [] : { source, sources: arrival.length, text: "", isLast: true }
  );
}
