// Reads the data in a box's folder to try other code on them, without writing to a store.

import type { AgentDefinition } from "../core/definitions/define.ts";
import { fieldsOf } from "../core/data/record.ts";
import { assert, messageOf, OvidError } from "../core/error.ts";
import type { AgentEntry } from "../core/grid/grid.ts";
import { roleOf } from "../core/grid/parts.ts";
import type { Suspicion } from "../core/meaning/misreading.ts";
import { storedAgentOf } from "../core/meaning/stored_agent_of.ts";
import type { DurableImage } from "../core/messages/envelope.ts";
import { isStoreError, type StoreView } from "../core/store.ts";
import { readOnlyStorage } from "./field_check.ts";
import { journalIn } from "./replicated/restore/refounded.ts";
import { confirmed, type ReadingCode } from "./stored_contents.ts";
import { survivorOf } from "./stored_replica.ts";
import { loadOffline, openStates, type StoredData } from "./stored_states.ts";

type Definitions = ReadonlyMap<string, AgentDefinition>;

/** Like {@linkcode confirmed}, for an image that brings its stores. */
export function confirmedInImage(
  suspicions: readonly Suspicion[],
  entry: AgentEntry,
  reader: ReadingCode,
  image: DurableImage,
): string | undefined {
  return reading(image, (data) => confirmed(suspicions, entry, reader, data));
}

/**
 * Loads the data of an agent or a replica as its start would, unless its code is missing or runs only in a sandbox.
 *
 * @throws {OvidError} `state.unreadable` if the code cannot load them.
 */
export function requireLoadable(
  entry: AgentEntry,
  definitions: Definitions,
  image: DurableImage,
): void {
  const own = definitions.get(entry.type);
  const agent = storedAgentOf(entry, definitions);
  if (own === undefined || agent === undefined || agent.derived?.meaning !== undefined) return;
  try {
    reading(image, (data) => openStates(loadOffline(entry, own, data), agent));
  } catch (error) {
    // No code is to blame for a store that is damaged, or that its running box has written to since the image was read.
    if ([error, fieldsOf(error).cause].some(isStoreError)) return;
    if (error instanceof OvidError && error.code === "state.unreadable") throw error;
    const message = `Cannot start agent ${entry.id}: ${messageOf(error)}`;
    throw new OvidError("state.unreadable", message, { cause: error });
  }
}

function reading<T>(image: DurableImage, read: (data: StoredData) => T): T {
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
  return read({ image, storage });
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
