// `--watch` tries new code on all stored entities. Otherwise only a request for an entity would show that it is unreadable.

import { messageOf } from "../../core/error.ts";
import { entryOfData } from "../../core/grid/parts.ts";
import type { Host } from "../../core/host/host.ts";
import { type EntityCache, entityKeysIn } from "../../core/host/store/entity_cache.ts";
import { pause } from "../../transport/pause.ts";

/** How many entities are read before the box gets a turn. */
const entitiesAtOnce = 100;

/** Yields a warning for each store with entities that its present code cannot read. */
export async function* unreadableEntities(host: Host, signal: AbortSignal): AsyncGenerator<string> {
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
    return entities.code.definition["~updates"]?.findMisfit(state);
  } catch (error) {
    return messageOf(error);
  }
}
