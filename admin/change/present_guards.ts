// A box that cannot run its edited grid file keeps running another version, to keep agents with their data. Who may
// reach those agents is still decided by the file: otherwise a token that was replaced there would stay valid.

import { supersedes } from "../../agents/config_agent/starting.ts";
import type { ChangeProgress, GridVersion } from "../../core/grid/change.ts";
import { isAnyGateway, isGateway } from "../../core/grid/gateway.ts";
import { type AgentEntry, agentsOf, typeOf } from "../../core/grid/grid.ts";
import { wholeType } from "../../core/grid/parts.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { gridError } from "../error.ts";
import type { LoadedGrid } from "../load.ts";
import { gridOfVersion } from "./kept_version.ts";
import type { StartingPoint } from "./starting_point.ts";

/** Whether a starting box runs another version than its file, which has been edited since. */
export function ignoresEdit(
  { runs, kept, stored: { progress } }: StartingPoint,
  file: GridVersion,
): boolean {
  if (kept !== undefined) return true;
  return runs === "stage" && progress !== undefined && !isKnownTo(progress, file);
}

function isKnownTo(progress: ChangeProgress, { fingerprint, text }: GridVersion): boolean {
  const { from, to } = progress.change;
  return fingerprint === to.fingerprint || text === to.text || text === from.text ||
    supersedes(progress, fingerprint);
}

/** The version that runs, in which each gateway of the box has the attrs of the file, or is left out. */
export function withGatewaysOf(file: LoadedGrid, running: LoadedGrid, box: BoxId): LoadedGrid {
  const agents = new Map(running.grid.agents);
  for (const entry of agentsOf(running.grid, box)) {
    if (!isAnyGateway(running.definitions.get(entry.type))) continue;
    const attrs = presentAttrs(entry, file, running);
    if (attrs === undefined) agents.delete(entry.id);
    else agents.set(entry.id, { ...entry, attrs });
  }
  return { ...running, grid: { ...running.grid, agents } };
}

/**
 * The attrs that a running gateway takes from the file; undefined if the file lacks the gateway, or
 * lets it serve nothing that runs.
 */
function presentAttrs(
  { id, type, attrs: former }: AgentEntry,
  file: LoadedGrid,
  running: LoadedGrid,
): AgentEntry["attrs"] | undefined {
  const written = file.grid.agents.get(id);
  const definition = file.definitions.get(type);
  if (written?.type !== type || definition === undefined || !isAnyGateway(definition)) {
    return undefined;
  }
  const { attrs } = written;
  // The client of Gobby's gateway must be on its box, so it is a part of the placement.
  if (!isGateway(definition)) return { ...attrs, client: former.client ?? null };
  // Other code may have another `fromClients`.
  const [expose = [], list = []] = [attrs.expose, attrs.list].map((names) =>
    (Array.isArray(names) ? names.map(String) : [])
      .filter((name) => fileOrTypeOf(name, running) === fileOrTypeOf(name, file))
  );
  return expose.length === 0 ? undefined : { ...attrs, expose, list };
}

/** The file of an agent's plugin, or the name of any other type; undefined if the grid lacks the agent. */
function fileOrTypeOf(agent: string, { grid, types }: LoadedGrid): string | undefined {
  const type = typeOf(agent as AgentId, grid);
  return type && (types.get(type)?.file ?? type);
}

/**
 * Checks a version's sandboxes. Call it before the version is loaded, since that runs its plugins.
 *
 * @throws {OvidError} `start.failed` if the version would run a plugin without the sandbox that the file gives it.
 */
export function requireSandboxesOf(file: LoadedGrid, version: GridVersion): void {
  if (file.written?.options.sandbox?.all) return;
  const former = [...gridOfVersion(file, version)?.agents.values() ?? []];
  const confined = new Set(former.filter(({ sandbox }) => sandbox).map(({ type }) => type));
  for (const { id, type } of file.grid.agents.values().filter(({ sandbox }) => sandbox)) {
    if (confined.has(type) || !former.some((each) => wholeType(each.type) === type)) continue;
    throw gridError(
      "start.failed",
      `Cannot start: ${file.path} gives ${id} a sandbox, but the box must go on with an earlier version of the grid, which does not. ` +
        'Add only "sandbox" to that version, start the box, and then make the other changes with ovid apply',
    );
  }
}
