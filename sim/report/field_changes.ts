// Follows the simple fields of agents' volatile states, such as a role or a commit index. No
// message or record shows when they change.

import { isObject } from "../../core/data/record.ts";
import { ownState } from "../../core/host/whole_agents.ts";
import type { AgentId } from "../../core/id.ts";
import type { World } from "../world/world.ts";

/** The fields that one handler has changed, with their new values. */
export interface ChangedFields {
  readonly kind: "fields";
  readonly atUs: number;
  readonly agent: AgentId;
  readonly fields: ReadonlyMap<string, unknown>;
}

/** Calls `onChange` after each handler that has changed a field whose value is not an object. */
export function watchFields(world: World, onChange: (change: ChangedFields) => void): void {
  const latest = new Map<AgentId, Map<string, unknown>>();
  const simpleFields = (agent: AgentId) => {
    const all = Object.entries(ownState(world.inspect(agent)?.state ?? {}));
    return new Map(all.filter(([, value]) => !isObject(value) && typeof value !== "function"));
  };
  world.handlers.observe({
    starting: (_box, agent) => void latest.set(agent, simpleFields(agent)),
    ended(_box, agent) {
      const before = latest.get(agent);
      const now = simpleFields(agent);
      latest.set(agent, now);
      const fields = new Map(
        [...now].filter(([key, value]) => !Object.is(value, before?.get(key))),
      );
      if (fields.size > 0) onChange({ kind: "fields", atUs: world.nowUs, agent, fields });
    },
  });
}
