// Reloads the plugins of a running box.

import type { Advise } from "./begin_empty.ts";
import { activitiesIn, type ActivityModule, activityModules } from "../../admin/activities.ts";
import type { LoadedGrid, RunnableGrid } from "../../admin/load.ts";
import type { Box } from "../../box/box.ts";
import type { BoxLog, Replacement } from "../../box/box_options.ts";
import type { ActivityCode } from "../../box/devices/activities.ts";
import { importCatchingStrays } from "../../box/devices/strays.ts";
import { strayLogger } from "../../box/telemetry/logger.ts";
import { asVersion, type PluginBundle } from "../../box/plugins/bundle.ts";
import { keepEsbuild } from "../../box/plugins/esbuild.ts";
import { importTexts, loadSources } from "../../box/plugins/load.ts";
import { isScript } from "../../box/plugins/own_files.ts";
import { readSources, type Sources } from "../../box/plugins/sources.ts";
import type { Version } from "../../box/plugins/version.ts";
import { watchModules } from "../../box/plugins/watch.ts";
import { bundleConfined, describeConfined } from "../../box/isolation/sandbox/type.ts";
import { partType, roleOf } from "../../core/grid/parts.ts";
import type { BoxId } from "../../core/id.ts";
import type { RemoteModules } from "./remote_modules.ts";
import { readSandbox } from "../grid/sandbox.ts";
import type { ParsedArguments } from "../shell/command.ts";
import { requireRightCode } from "../../admin/code_check.ts";
import { warnOfUnreadableEntities } from "./unreadable_entities.ts";
import type { LoadedType } from "../../box/start/loader.ts";

/** A module with activities, as it was when its box started. */
export interface WatchedActivities extends ActivityModule {
  readonly sources: Sources;
}

/** A sandbox runs a bundle, and a box runs the texts of files. */
type Code = Sources | (PluginBundle & Version);

/** What a box runs that can be reloaded. */
export interface Reloadable extends Pick<LoadedGrid, "grid" | "types" | "written"> {
  readonly modules?: readonly WatchedActivities[];
  /** The box's `activities` option, which a reload changes in place. */
  readonly activities?: { [agent: string]: ActivityCode };
  readonly remote?: RemoteModules;
}

export function readActivities(loaded: LoadedGrid, box: BoxId): Promise<WatchedActivities[]> {
  return Promise.all(
    activityModules(loaded, box).map(async (module) => ({
      ...module,
      sources: await readSources(module.file),
    })),
  );
}

/**
 * The code of a grid's plugins by type: those that a box can reload in place, and those that need a
 * restart by grid_reload.ts.
 */
export function versionsOf(
  { grid, types }: Pick<RunnableGrid, "grid" | "types">,
): Record<"inPlace" | "byRestart", Map<string, Code>> {
  const inPlace = new Map<string, Code>();
  const byRestart = new Map<string, Code>();
  const used = new Set(grid.agents.values().map(({ type }) => type));
  for (const [type, { plugin, sandboxed }] of types) {
    const code = plugin?.sources ?? (sandboxed && asVersion(sandboxed.bundle));
    if (code === undefined || roleOf(type) !== undefined) continue;
    // Agents with "boxes", and composites, were expanded into agents of other types, so their own
    // type is unused.
    if (used.has(type)) inPlace.set(type, code);
    if (!used.has(type) || used.has(partType(type, "executor"))) byRestart.set(type, code);
  }
  return { inPlace, byRestart };
}

/** Reloads the plugins and the activities of a running box in place when their files change. */
export function watchPlugins(
  box: Box,
  { grid, types, written, modules = [], activities = {}, remote, advise }: Reloadable & {
    readonly advise: Advise;
  },
  call: ParsedArguments,
  log: BoxLog,
): AsyncDisposable {
  const { inPlace: plugins, byRestart } = versionsOf({ grid, types });
  for (const { file } of call.has("supervised") ? [] : byRestart.values()) {
    log.warn(`--watch cannot reload ${file} in one box; run all boxes by ovid box GRID --watch`);
  }
  const isSandboxed = (type: string) => types.get(type)?.sandboxed !== undefined;
  const loads = new WeakMap<Code, Promise<Replacement>>();
  const load = (type: string, code: Code, reload: number) =>
    loads.getOrInsertComputed(code, () => loadAnew(type, code, reload));
  const loadAnew = async (type: string, code: Code, reload: number): Promise<Replacement> => {
    if ("files" in code) return await loadSources(code, reload);
    const own = [...grid.agents.values()].filter((entry) => entry.type === type);
    const attrs = own.map((entry) => entry.attrs);
    const sandboxed = await describeConfined(code, attrs, readSandbox(call));
    return { definition: sandboxed.definition, source: sandboxed.source, sandboxed };
  };
  // Activity modules get keys that begin with a line feed, which no type's name contains.
  const watched = new Map(modules.map((module) => [`\n${module.file}`, module]));
  for (const [key, { sources }] of watched) plugins.set(key, sources);
  const definitions = new Map(Array.from(types, ([type, { definition }]) => [type, definition]));
  /** The grid with the code that runs now. */
  let present = written?.file;
  // Attempts that are already running finish with the old code.
  const replaceActivities = async (
    { file, users }: ActivityModule,
    sources: Sources,
    reload: number,
  ) => {
    if (present) await requireRightCode("reload", present.source.file, present);
    const declared = [
      ...new Set(users.flatMap(({ type }) => Object.keys(definitions.get(type)?.activities ?? {}))),
    ];
    const importHere = () =>
      importCatchingStrays(
        strayLogger(log, file),
        () => importTexts(file, "activities", sources.files, reload),
      );
    // A change of the grid may have taken an agent from this box.
    const names = [...new Set(users.map(({ name }) => name))].filter((name) =>
      Object.hasOwn(activities, name)
    );
    let inBox: ActivityCode | undefined;
    for (const name of names) {
      activities[name] = await remote?.reload(activities[name] ?? {}, sources, declared, reload) ??
        (inBox ??= activitiesIn(await importHere(), declared));
    }
    return names;
  };
  /** The types that did not fit their callers or receivers. An edit of one of those may mend that. */
  const unfit = new Set<string>();
  const replaceType = async (
    type: string,
    code: Code,
    reload: number,
    due: ReadonlyMap<string, Code>,
  ) => {
    const replacement = await load(type, code, reload);
    const { definition } = replacement;
    const next = present?.withType(type, loadedTypeOf(code, replacement));
    let checked = next;
    unfit.delete(type);
    // A caller and its receiver change together, so neither may fit the other's running code.
    const isAsked = [definition, ...definitions.values()].some(({ asks }) => asks !== undefined);
    if (checked !== undefined && checked.grid === undefined && isAsked) {
      for (const [other, theirs] of due) {
        if (other === type || watched.has(other)) continue;
        // Its own turn reports why it does not load.
        const loaded = await load(other, theirs, reload).catch(() => undefined);
        if (loaded) checked = checked.withType(other, loadedTypeOf(theirs, loaded));
      }
      if (checked.grid === undefined) unfit.add(type);
    }
    if (checked) await requireRightCode("reload", checked.source.file, checked);
    const agents = await box.replace(type, replacement).catch((error) =>
      Promise.reject(advise(error))
    );
    present = next;
    definitions.set(type, definition);
    if ("files" in code) {
      for (const each of Object.values(activities)) {
        remote?.follow(each, code);
      }
    }
    return agents;
  };
  let scan = new AbortController();
  const tryEntities = () => {
    scan.abort();
    scan = new AbortController();
    return warnOfUnreadableEntities(box, log, scan.signal);
  };
  void tryEntities();
  const releaseEsbuild = keepEsbuild();
  const watch = watchModules<Code>({
    modules: plugins,
    read: (file, type) =>
      isSandboxed(type) ? bundleConfined(file).then(asVersion) : readSources(file),
    dependents: (changed, all) => [...sharingFiles(changed, [...watched.keys()], all), ...unfit],
    async replace(type, code, reload, due) {
      const module = watched.get(type);
      const agents = module && "files" in code
        ? await replaceActivities(module, code, reload)
        : await replaceType(type, code, reload, due);
      // Only boxes with agents of this type log the reload.
      if (agents.length > 0) log.info(`reloaded ${code.file} for ${agents.join(", ")}`);
      if (agents.length > 0 && module === undefined) void tryEntities();
    },
    failed(type, reason) {
      const what = watched.get(type)?.file ?? `plugin ${type}`;
      log.error(`${what} goes on as it was: ${reason}`);
    },
    lost: (reason) => log.error(`plugins are not watched any more: ${reason}`),
  });
  return {
    [Symbol.asyncDispose]: () =>
      watch[Symbol.asyncDispose]().then(() => scan.abort()).then(releaseEsbuild),
  };
}

function loadedTypeOf(code: Code, { definition, source, sandboxed }: Replacement): LoadedType {
  const plugin = "files" in code && source !== undefined && { definition, source, sources: code };
  return { definition, file: code.file, ...plugin && { plugin }, ...sandboxed && { sandboxed } };
}

/**
 * The `activities` that share a file with changed ones, directly or through each other. They are
 * reloaded together, or there would be two copies of that file's variables. Agents share no
 * variables, so an edit of an agent alone reloads no activities.
 */
function sharingFiles(
  changed: readonly string[],
  activities: readonly string[],
  all: ReadonlyMap<string, Code>,
): string[] {
  const filesOf = (name: string) => {
    const code = all.get(name);
    return new Set(code && "files" in code ? code.files.keys().filter(isScript) : []);
  };
  const candidates = new Map(activities.map((name) => [name, filesOf(name)]));
  const due = new Set(changed.filter((name) => candidates.has(name)));
  for (const name of due) {
    const files = filesOf(name);
    for (const [other, theirs] of candidates) if (!files.isDisjointFrom(theirs)) due.add(other);
  }
  return [...due];
}
