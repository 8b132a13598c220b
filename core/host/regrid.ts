// What becomes of the agents of a box when its grid changes while it runs:
//
//   same type and attrs    goes on undisturbed, also with other routes, or other `~liveAttrs`
//   other type or attrs    starts again with its durable state, as it does under other rules
//   new on this box        starts without data; a "former" part takes those of the agent that it stands for, and
//                          an agent those of its importer
//   no longer on this box  ends, as if the box had been killed

import { finish } from "../data/capture.ts";
import { digestOf } from "../data/digest.ts";
import type { AgentDefinition } from "../definitions/define.ts";
import type { DurableImage } from "../messages/envelope.ts";
import { assert } from "../error.ts";
import { type AgentEntry, agentsOf, byPresentNames } from "../grid/grid.ts";
import type { AgentId } from "../id.ts";
import { importerOf } from "../grid/parts.ts";
import type { Random } from "../random.ts";
import { AgentInstance, attrsOf, type Binding } from "./handlers/instance.ts";
import type { HostOptions } from "./options.ts";
import { rulesOf } from "../contract/compatibility.ts";
import { isGateway } from "../grid/gateway.ts";

export interface Succession {
  /** Also those that start again. */
  readonly ended: readonly AgentId[];
  /** Built, and not started yet. */
  readonly begun: readonly AgentInstance[];
  /** The agents that go on, and follow the new grid by `~regrid` or `~liveAttrs`. */
  readonly rebound: ReadonlyMap<AgentId, Binding>;
}

/** @throws {TypeError} if the type of an entry is not defined. */
export function definitionFor(
  { id, type }: AgentEntry,
  definitions: HostOptions["definitions"],
): AgentDefinition {
  const definition = definitions.get(type);
  if (definition !== undefined) return definition;
  throw new TypeError(`Cannot make agent ${id}: type ${JSON.stringify(type)} is not defined`);
}

/** `bootstrap` counts only at the first start of a replica. */
function settingsOf({ type, attrs }: AgentEntry, live: readonly string[]): number {
  const fixed = Object.entries(attrs).filter(([key]) => key !== "bootstrap" && !live.includes(key));
  return digestOf([type, Object.fromEntries(fixed)]);
}

/** Makes the agents that the next grid needs. It changes none of those that run. */
export function succession(
  running: ReadonlyMap<AgentId, AgentInstance>,
  { grid, box, definitions, storage }: Pick<
    HostOptions,
    "grid" | "box" | "definitions" | "storage"
  >,
  randomOf: (agent: AgentId) => Random,
  images?: ReadonlyMap<AgentId, DurableImage>,
): Succession {
  const ended = new Set(running.keys());
  const begun: AgentInstance[] = [];
  const rebound = new Map<AgentId, Binding>();
  const predecessors = byPresentNames(running, grid);
  for (const entry of agentsOf(grid, box)) {
    const { id } = entry;
    const definition = definitionFor(entry, definitions);
    const live = definition["~liveAttrs"] ?? [];
    const importer = running.get(importerOf(id));
    const before = running.get(id) ?? (importer?.diskName === id ? importer : predecessors.get(id));
    assert(before?.tainted !== true, `the state of agent ${id} is what was written`);
    // The rules of a gateway are only attrs, and it keeps its connections.
    const hasOtherRules = before?.rules !== rulesOf(entry) && !isGateway(definition);
    if (before === undefined) {
      const instance = new AgentInstance(entry, definition, randomOf(id), storage);
      finish(instance.rebuild(images?.get(id)));
      begun.push(instance);
    } else if (before.entry.id !== id) {
      begun.push(before.renamed(definition, randomOf(id), entry));
    } else if (hasOtherRules || settingsOf(before.entry, live) !== settingsOf(entry, live)) {
      begun.push(before.successor(definition, randomOf(id), entry));
    } else {
      ended.delete(id);
      if (definition["~regrid"] === undefined && live.length === 0) continue;
      rebound.set(id, { entry, definition, attrs: attrsOf(entry, definition) });
    }
  }
  return { ended: [...ended], begun, rebound };
}
