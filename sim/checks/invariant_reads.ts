// Notes which entities an invariant was reading when it failed, for the story of that failure.

import type { InvariantReads, Lapse } from "../report/narrative/focus.ts";
import type { World } from "../world/world.ts";
import type { NamedInvariant, View } from "./invariant.ts";
import { unlessThrown } from "../../core/error.ts";

type Read = InvariantReads["entities"][number];

/**
 * Wraps the invariants so that a failure fills in `reads`. Without `reads`, returns them unchanged.
 */
export function withReads(
  invariants: readonly NamedInvariant[],
  { world, reads }: { readonly world: World; readonly reads?: InvariantReads },
): readonly NamedInvariant[] {
  if (reads === undefined) return invariants;
  return invariants.map(({ name, invariant }) => {
    // Keyed by the number of running agents: with some of them down, `eventually` may have held
    // only because it saw nothing.
    const lapses = new Map<number, Lapse>();
    const look =
      <T>(check: (view: View, memory: unknown) => T) => (view: View, memory: unknown): T => {
        const entities: Read[] = [];
        try {
          const found = check.call(invariant, observed(view, entities), memory);
          if (found === false || typeof found === "string") {
            Object.assign(reads, { entities, lapse: lapses.get(ownAgentsIn(view)) });
          }
          return found;
        } catch (error) {
          Object.assign(reads, { entities, lapse: undefined });
          throw error;
        }
      };
    const { always, eventually, atEnd } = invariant;
    return {
      name,
      invariant: {
        ...invariant,
        ...always && { always: look(always) },
        ...atEnd && { atEnd: look(atEnd) },
        ...eventually && { eventually: look(eventually) },
        // Also call `eventually` during the run, unless it has a memory: an early call could change
        // its later results.
        ...eventually && reads.looksEarly && invariant.memory === undefined && {
          always(view, memory) {
            // `eventually` is written for the end of a run, and may throw before.
            const said = unlessThrown(() => eventually.call(invariant, view, memory)) ?? false;
            const agents = ownAgentsIn(view);
            lapses.set(agents, lapseAfter(lapses.get(agents), said, world.nowUs));
            return always && look(always)(view, memory);
          },
        },
      },
    };
  });
}

const ownAgentsIn = ({ agents }: View) => agents.filter(({ id }) => !id.includes("/")).length;

function lapseAfter(lapse: Lapse | undefined, said: Lapse["said"], atUs: number): Lapse {
  if (said === true || lapse === undefined) {
    return { heldAtUs: said === true ? atUs : 0, said, changedAtUs: [] };
  }
  if (said !== lapse.said) lapse.changedAtUs.push(atUs);
  lapse.said = said;
  return lapse;
}

/**
 * Wraps a view to list in `reads` the entities that are read. An entity is dropped from the list
 * when a loop moves past it, since the loop found nothing wrong with it.
 */
function observed(view: View, reads: Read[]): View {
  const entities: View["entities"] = (definition) => {
    const { type } = definition;
    const all = view.entities(definition);
    function* entries() {
      for (const entry of all) {
        const { length } = reads;
        reads.push({ type, key: entry[0] });
        yield entry;
        reads.length = Math.min(length, reads.length);
      }
    }
    return Object.defineProperties(new Map(all), {
      get: { value: (key: string) => (reads.push({ type, key }), all.get(key)) },
      keys: { value: () => entries().map(([key]) => key) },
      values: { value: () => entries().map(([, state]) => state) },
      entries: { value: entries },
      [Symbol.iterator]: { value: entries },
    });
  };
  return Object.create(view, { entities: { value: entities } });
}
