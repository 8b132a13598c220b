// Plans how an entry gets to another place with its data: see ../../grid/handover.ts. The old and the new place run side by
// side for two phases, so their agents must have different names:
//
//            single box as source   group as source   single box as target   group as target   proxies lead to
//   copy     NAME and NAME/out      acts              NAME/new               is founded        the source
//   close    NAME/old and NAME/out  closes            NAME/new               opens             the target

import { mayStore } from "../../contract/keeps_data.ts";
import { entering } from "../../grid/change.ts";
import type { AgentEntry } from "../../grid/grid.ts";
import { type Handover, taskOfTarget } from "../../grid/handover.ts";
import type { AgentId } from "../../id.ts";
import { exporterOf, formerOf, groupOf, importerOf, partType, roleOf } from "../../grid/parts.ts";
import type { DraftEntry } from "../draft.ts";
import { plural, quote } from "../../text/wording.ts";
import type {
  ChangeRefusal,
  EntryPlacement,
  Migration,
  MigrationPhase,
  Placed,
  Planner,
  Relocation,
} from "./migration.ts";

export const moveOffline = 'Stop the grid, and follow "Move an agent" in docs/operations/backup.md';

const copyByProgram =
  'Add it under a new name, and copy its data with a program: see "Share the load" ' +
  "in docs/operations/replicate.md";

/**
 * Plans a change to, from or of `shard`, also together with other boxes. It is a handover from all old shards to all new
 * ones, whose groups have other names. So mail that goes by the old map can reach only an old shard, which returns it once
 * it has closed. ../../host/transfer/division.ts says what each new shard gets.
 */
export const planShards: Planner = (relocation) => {
  const { before: { entry: was }, after: { entry: now }, definition } = relocation;
  if (was.shard?.into === now.shard?.into && was.shard?.by === now.shard?.by) return undefined;
  const change = `${now.id} would go from ${shardsOf(was)} to ${shardsOf(now)}`;
  const { keyedBy } = definition ?? {};
  if (keyedBy === undefined) {
    const found = `${change}, but its type has no keyedBy, so its data cannot be divided by keys`;
    return { found, advice: copyByProgram };
  }
  if ([was, now].some(({ shard }) => shard !== undefined && shard.by !== keyedBy)) {
    return {
      found: `${change}, but its type is keyed by ${quote(keyedBy)}`,
      advice: copyByProgram,
    };
  }
  return handoverOf(relocation);
};

function shardsOf({ shard }: DraftEntry): string {
  if (shard === undefined) return "no shards";
  return `${plural(shard.into, "shard")} by ${quote(shard.by)}`;
}

/** Plans a move to or from a single box, unless the number of shards changes too. */
export const planMove: Planner = (relocation) => {
  const { before: { entry: was }, after: { entry: now }, definition } = relocation;
  if (definition === undefined || (was.shard ?? now.shard) !== undefined) return undefined;
  if (was.boxes === undefined || now.boxes === undefined) return handoverOf(relocation);
  if ((was.consensus ?? "vr") === (now.consensus ?? "vr")) return undefined;
  return {
    found: `${now.id} would change its "consensus"`,
    advice: 'Apply a grid in which it has one "box" first, and then this one',
  };
};

/** The migration from any place to any other whose agents have other names. */
export function handoverOf(relocation: Relocation): Migration | ChangeRefusal {
  const { before, after, definition } = relocation;
  const refusal = refusalOf(relocation);
  if (refusal !== undefined) return refusal;
  const name = after.entry.id;
  const way = `from ${placeInWords(before.entry)} to ${placeInWords(after.entry)}`;
  const [single] = before.agents;
  const isPlain = (before.entry.boxes ?? after.entry.boxes) === undefined;
  if (single !== undefined && isPlain && definition !== undefined && !mayStore(definition)) {
    // The agent stores nothing that must be fetched, so its old box may be gone for good.
    const proxy = { type: partType(single.type, "proxy"), attrs: { actors: [[]] } };
    const phase = { words: `stop ${name}`, agents: [], proxy, tasks: [entering(single.box)] };
    return { words: [`move ${name} ${way}`], phases: [{ ...phase, pauses: true }] };
  }
  const phases = [phaseOf(relocation, false), phaseOf(relocation, true)];
  return { words: [`move ${name} with its data ${way}`], phases };
}

/**
 * For an entry that keeps its `boxes` and loses the `box` beside them: the migration in which its group shows that it has
 * adopted the data of that box, and what the entry is afterwards.
 */
export function withoutFormer(
  { before, after }: Relocation,
): { readonly migration: Migration; readonly before: Placed } | undefined {
  const { former, ...entry } = before.entry;
  const { id: name, boxes, former: kept } = after.entry;
  if (former === undefined || kept !== undefined || boxes === undefined) return undefined;
  const handover = { name, sources: [], targets: placesIn(before.agents), isClosing: true };
  const phase = {
    words: `see that ${name} has the data of its former box`,
    agents: before.agents.map((each) => takesPart(each) ? { ...each, handover } : each),
    proxy: before.proxy,
    tasks: [taskOfTarget(handover, 0)],
  };
  const agents = before.agents.filter(({ type }) => roleOf(type) !== "former")
    .map(({ attrs: { former: _, ...attrs }, ...each }) => ({ ...each, attrs }));
  return {
    migration: { words: [`delete the old copy of ${name} on ${former}`], phases: [phase] },
    before: { ...before, entry, agents },
  };
}

function placeInWords({ box, boxes, shard }: DraftEntry): string {
  return `${shard === undefined ? "" : `${plural(shard.into, "shard")} on `}${
    boxes?.join(", ") ?? box
  }`;
}

function refusalOf({ before, after, definition }: Relocation): ChangeRefusal | undefined {
  const { entry: was } = before;
  const { entry: now } = after;
  const { id: name } = now;
  if (definition?.devices?.includes("file")) {
    return {
      found: `${name} would leave ${was.box}, and its files would stay there`,
      advice: `${moveOffline}. Copy its files yourself`,
    };
  }
  // Only the stand-in for an agent in a sandbox has `served`.
  if (was.sandbox || definition?.derived?.served !== undefined) {
    return { found: `${name} would move, but its data are in a sandbox`, advice: moveOffline };
  }
  if (definition?.replica !== undefined) {
    const advice = "Add a spare on the new box, and reconfigure the group";
    return { found: `${name} would move, but it is a member of a group`, advice };
  }
  if (now.former !== undefined && now.former !== was.box) {
    const found = `${name} would get "box" beside "boxes", but has no data on ${now.former}`;
    return { found, advice: 'Leave out "box"' };
  }
  if (was.former !== undefined && was.former === now.box) {
    return {
      found: `${name} would return to ${now.box}, which still has its data from before`,
      advice: 'Apply a grid without "box" beside its "boxes" first, and then this one',
    };
  }
  const ids = new Set(before.agents.map(({ id }) => id));
  if (was.boxes === undefined || !after.agents.some(({ id }) => ids.has(id))) return undefined;
  return {
    found: `${name} would get new groups with the names of its old ones`,
    advice: moveOffline,
  };
}

function phaseOf({ before, after }: Relocation, isClosing: boolean): MigrationPhase {
  const name = after.entry.id;
  const old = sourceAgents(before, isClosing);
  const next = targetAgents(after);
  const handover: Handover = {
    name,
    sources: placesIn(old),
    targets: placesIn(next),
    ...before.entry.shard && { from: before.entry.shard.into },
    ...after.entry.shard && { into: after.entry.shard.into },
    isClosing,
  };
  return {
    words: isClosing
      ? `close the old place of ${name}, and open the new one`
      : `copy the data of ${name} to its new place`,
    agents: [...old, ...next].map((entry) => takesPart(entry) ? { ...entry, handover } : entry),
    proxy: isClosing ? proxyWhileClosing(before, after) : before.proxy,
    tasks: handover.targets.map((_, target) => taskOfTarget(handover, target)),
    founds: next.map(({ id }) => id),
    ...isClosing && { pauses: true },
  };
}

function takesPart({ type }: AgentEntry): boolean {
  const role = roleOf(type);
  return role === "executor" || role === "exporter" || role === "importer";
}

function placesIn(agents: readonly AgentEntry[]): AgentId[][] {
  const places = Map.groupBy(agents.filter(takesPart), ({ id }) => groupOf(id));
  return Array.from(places.values(), (parts) => parts.map(({ id }) => id));
}

function sourceAgents({ entry, agents }: Placed, isClosing: boolean): readonly AgentEntry[] {
  if (entry.boxes !== undefined) return agents;
  return agents.flatMap((own) => [
    isClosing ? { ...partOf(own, formerOf, "former"), attrs: own.attrs } : own,
    partOf(own, exporterOf, "exporter"),
  ]);
}

function targetAgents({ entry, agents }: Placed): readonly AgentEntry[] {
  // With "box" beside "boxes", the source itself is the former part.
  if (entry.boxes !== undefined) return agents.filter(({ type }) => roleOf(type) !== "former");
  return agents.map((own) => partOf(own, importerOf, "importer"));
}

function partOf(
  { id, type, box }: AgentEntry,
  nameOf: (name: AgentId) => AgentId,
  role: Parameters<typeof partType>[1],
): AgentEntry {
  return { id: nameOf(id), type: partType(type, role), box, attrs: {}, routes: new Map() };
}

/**
 * The proxy for the `close` phase. If the target is a single box, the proxy has no executors, and
 * holds the mail until the agent has arrived.
 */
function proxyWhileClosing(before: Placed, after: Placed): EntryPlacement["proxy"] {
  const type = partType(after.entry.type ?? "", "proxy");
  const leaving = placesIn(before.agents).flat();
  return { type, attrs: { actors: [[]], ...after.proxy?.attrs, leaving } };
}
