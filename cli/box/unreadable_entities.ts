// Tries a box's code on all its stored entities, for `--watch`. Otherwise only a request for an
// entity would show that an edit has made it unreadable.

import type { Box } from "../../box/box.ts";
import type { BoxLog } from "../../box/box_options.ts";
import { messageOf } from "../../core/error.ts";
import { entryOfData } from "../../core/grid/parts.ts";
import type { Host } from "../../core/host/host.ts";
import { type EntityCache, entityKeysIn } from "../../core/host/store/entity_cache.ts";
import { pause } from "../../transport/pause.ts";

const readinessPollMs = 200;

/**
 * Logs a warning for each store of a box with entities that cannot be read, once the box serves.
 */
export async function warnOfUnreadableEntities(
  box: Box,
  log: BoxLog,
  signal: AbortSignal,
): Promise<void> {
  await box.linked;
  try {
    // A replica's store gets the latest writes only once its group has a leader again.
    while (!signal.aborted && !isServing(box)) await pause(readinessPollMs, signal);
    if (signal.aborted) return;
    for await (const warning of unreadableEntities(box.host, signal)) log.warn(warning);
  } catch (error) {
    if (!signal.aborted) log.warn(`cannot check the stored entities: ${messageOf(error)}`);
  }
}

/**
 * Whether the groups of a box have begun to serve. An agent that has failed is not worth waiting
 * for.
 */
function isServing(box: Box): boolean {
  return box.status().statuses.every(({ life, needs }) =>
    life === "failed" || life !== "idle" && needs === undefined
  );
}

/** How many entities are read before yielding to the event loop. */
const entitiesAtOnce = 100;

/** Yields a warning for each store with entities that its present code cannot read. */
async function* unreadableEntities(host: Host, signal: AbortSignal): AsyncGenerator<string> {
  for (const [data, agent] of host.stored) {
    let count = 0;
    let failures = 0;
    let first = "";
    for (const key of entityKeysIn(data.entities)) {
      const problem = problemOf(data.entities, key);
      if (problem !== undefined && failures++ === 0) first = `${JSON.stringify(key)}: ${problem}`;
      if (++count % entitiesAtOnce === 0) await pause(0);
      if (signal.aborted) return;
      if (!host.stored.has(data)) break;
    }
    if (failures === 0) continue;
    yield `${
      entryOfData(agent)
    } cannot read ${failures} of ${count} stored entities, such as ${first}. ` +
      "Undo the edit, or raise version and convert them in upgrade()";
  }
}

function problemOf(entities: EntityCache, key: string): string | undefined {
  try {
    const state = entities.peek(key);
    return entities.code.definition.derived?.updates?.findMisfit(state);
  } catch (error) {
    return messageOf(error);
  }
}
