// Looks into the data of an agent or a replica, to see whether a suspicious change of its code affects any of them.

import type { AgentDefinition } from "../core/definitions/define.ts";
import { isFields } from "../core/data/data.ts";
import { assert, unlessThrown } from "../core/error.ts";
import type { AgentEntry } from "../core/grid/grid.ts";
import { roleOf, wholeType } from "../core/grid/parts.ts";
import { workIn } from "../core/host/records/ledger.ts";
import { bodyOf, nameOf, validateWork } from "../core/host/work/stored_work.ts";
import type { Contents, Suspicion } from "../core/meaning/misreading.ts";
import type { DurableImage } from "../core/messages/envelope.ts";
import { parsePath, valuesAt } from "../core/schema/state/paths.ts";
import type { StoreView } from "../core/store.ts";
import { readOnlyStorage } from "./field_check.ts";
import { journalIn } from "./replicated/restore/refounded.ts";
import { survivorOf } from "./stored_replica.ts";
import { loadOffline, openStates, type StoredData } from "./stored_states.ts";

type Definitions = ReadonlyMap<string, AgentDefinition>;

/** The first suspicion that the data confirm. This writes nothing. */
export function confirmed(
  suspicions: readonly Suspicion[],
  entry: AgentEntry,
  definitions: Definitions,
  image: DurableImage,
): Suspicion | undefined {
  using open = new DisposableStack();
  const views = new Map<string, StoreView>();
  const refuse = (): never => {
    assert(false, "a check writes to no store");
  };
  const viewOf = (name: string) =>
    open.adopt(image.stores?.view(name) ?? refuse(), (view) => view.close());
  const storage = readOnlyStorage({
    open: (name) =>
      Object.assign(views.getOrInsertComputed(name, viewOf), { name, commit: refuse }),
    view: refuse,
  });
  // Only the sandbox of an agent can load its data. Code that fails to load them has some to misread.
  const isSandboxed = definitions.get(entry.type)?.["~meaning"] !== undefined;
  const loaded = isSandboxed
    ? undefined
    : unlessThrown(() => contentsOf(entry, definitions, { image, storage }));
  const contents = loaded ?? { hasState: true, hasPending: () => !isSandboxed };
  return suspicions.find((each) => each.affects(contents));
}

function contentsOf(entry: AgentEntry, definitions: Definitions, data: StoredData): Contents {
  const own = definitions.get(entry.type);
  const agent = definitions.get(wholeType(entry.type));
  assert(own !== undefined && agent !== undefined, "an agent and its parts have definitions");
  const instance = loadOffline(entry, own, data, { takesMisfits: true });
  const { states, ledger } = openStates(instance, agent);
  const [store] = instance.stores;
  const pending = () =>
    store?.ledger.queues.size
      ? store.ledger.workIds("").flatMap((id) => [store.ledger.findWork(id) ?? []].flat())
      : workIn(ledger);
  const state = agent.keyedBy === undefined && agent["~updates"]?.recorded(states.get(null));
  return {
    hasState: isFields(state) ? Object.keys(state).length > 0 : states.size > 0,
    oldest: store?.hasEntities ? store.versions.oldest : undefined,
    hasPending(kind, path) {
      for (const work of pending()) {
        if (work.kind === "alarm" || `${work.kind} ${nameOf(work)}` !== kind) continue;
        const input = work.kind === "question" ? bodyOf(work) : work.input;
        if (valuesAt(input, parsePath(path)).length === 0 || work.isGivenUp) continue;
        // Work that the schema refuses waits for an operator, and loses nothing.
        if (validateWork(agent, work) === undefined) return true;
      }
      return false;
    },
  };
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
