// Gobby as the service of a trial in apply_support.ts. The version of a key is its count.

import { GobbyClient } from "../../../client/gobby.ts";
import { type Agents, type Counting, deadlineMs } from "../shared/apply_support.ts";

/** A client of the entry `locks`. Its counts are fenced by a lock, so they fail if a change ends its session. */
export function connectToGobby({ locks }: Agents): Counting {
  const boxes = locks?.boxes as string[];
  const servers = Object.fromEntries(boxes.map((box, index) => [`locks/s${index + 1}`, box]));
  const gobby = new GobbyClient({ servers, deadlineMs });
  let lock: ReturnType<GobbyClient["lock"]> | undefined;
  return {
    async add(key) {
      const fence = await (lock ??= gobby.lock(gobby.id));
      return (await gobby.put(key, "", { fence })).version;
    },
    total: async (key) => (await gobby.get(key))?.version ?? 0,
    store: (key, text) => gobby.put(key, text),
    stored: async (key) => (await gobby.get(key))?.value ?? "",
    [Symbol.asyncDispose]: () => gobby.close(),
  };
}
