// Remembers the warnings of states that a restart would change, for the status of a box. They come from notes, and not
// from an agent's status, so that they also come out of a sandbox, and outlast a change of leaders.

import { clipped } from "../../core/text/difference.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { ownNameOf } from "../../core/grid/grid.ts";
import { wholeType } from "../../core/grid/parts.ts";
import type { Note } from "../../core/messages/envelope.ts";
import type { BoxOptions } from "../box_options.ts";
import type { BoxStatus } from "./status.ts";

type UnstoredChange = NonNullable<BoxStatus["unstored"]>[number];

/** Any handler can make a note, so both the number and the size of the warnings have a limit. */
const limits = { count: 100, textLength: 200 };

type Deployed = Pick<BoxOptions, "grid" | "definitions">;

/** The definition that an agent has now; null if the grid lacks the agent. */
function codeOf(agent: string, { grid, definitions }: Deployed): unknown {
  const entry = grid.agents.values().find((each) => ownNameOf(each) === agent);
  return entry === undefined ? null : definitions.get(wholeType(entry.type));
}

export class UnstoredChanges {
  readonly #byHandler = new Map<string, { change: UnstoredChange; code: unknown }>();

  add({ agent, detail }: Note, deployed: Deployed): void {
    const { handler, field } = fieldsOf(detail);
    if (agent === undefined || typeof handler !== "string" || typeof field !== "string") return;
    const change = {
      agent,
      handler: clipped(handler, limits.textLength),
      field: clipped(field, limits.textLength),
    };
    const key = `${agent} ${change.handler}`;
    if (this.#byHandler.has(key) || this.#byHandler.size < limits.count) {
      this.#byHandler.set(key, { change, code: codeOf(agent, deployed) });
    }
  }

  /** Drops the warnings about code that no longer runs, and returns the rest, or undefined for an empty list. */
  current(deployed: Deployed): UnstoredChange[] | undefined {
    for (const [key, { change, code }] of this.#byHandler) {
      if (code !== codeOf(change.agent, deployed)) this.#byHandler.delete(key);
    }
    if (this.#byHandler.size === 0) return undefined;
    return Array.from(this.#byHandler.values(), ({ change }) => change);
  }
}
