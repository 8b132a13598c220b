// Reads the data in a box's folder for stored_contents.ts, without writing to a store.

import type { AgentDefinition } from "../core/definitions/define.ts";
import { assert } from "../core/error.ts";
import type { AgentEntry } from "../core/grid/grid.ts";
import { roleOf } from "../core/grid/parts.ts";
import type { Suspicion } from "../core/meaning/misreading.ts";
import type { DurableImage } from "../core/messages/envelope.ts";
import type { StoreView } from "../core/store.ts";
import { readOnlyStorage } from "./field_check.ts";
import { journalIn } from "./replicated/restore/refounded.ts";
import { confirmed, type ReadingCode } from "./stored_contents.ts";
import { survivorOf } from "./stored_replica.ts";

type Definitions = ReadonlyMap<string, AgentDefinition>;

/** Like {@linkcode confirmed}, for an image that brings its stores. */
export function confirmedInImage(
  suspicions: readonly Suspicion[],
  entry: AgentEntry,
  reader: ReadingCode,
  image: DurableImage,
): string | undefined {
  using open = new DisposableStack();
  const views = new Map<string, StoreView>();
  const refuse = (): never => {
    assert(false, "a check writes to no store");
  };
  const viewOf = (name: string) =>
    open.adopt(image.stores?.view(name) ?? refuse(), (view) => view.close());
  const storage = readOnlyStorage({
    open: (name) =>
      Object.assign(views.getOrInsertComputed(name, viewOf), {
        name,
        commit: refuse,
        readIndex: refuse,
      }),
    view: refuse,
  });
  return confirmed(suspicions, entry, reader, { image, storage });
}

/**
 * The version of the code that a replica's group has agreed on; undefined if it has run none.
 *
 * @throws {Error} if the replica's data cannot be read.
 */
export function groupVersionOf(
  entry: AgentEntry,
  definitions: Definitions,
  image: DurableImage,
): number | undefined {
  assert(roleOf(entry.type) === "replica", "only a replica has a group");
  const { term, agreed = 1 } = journalIn(survivorOf(entry, definitions, image));
  return term > 0 ? agreed : undefined;
}
