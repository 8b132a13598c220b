// Loads a grid that must be free of errors.

import type { Draft } from "../core/config/draft.ts";
import type { AgentDefinition } from "../core/definitions/define.ts";
import type { Grid } from "../core/grid/grid.ts";
import { asInCode, type OptionNamer } from "../core/text/option_name.ts";
import { roleOf, wholeType } from "../core/grid/parts.ts";
import type { ActivitiesByAgent } from "../box/devices/activities.ts";
import { definitionsOf, type Loaded, type LoaderOptions } from "../box/start/loader.ts";
import type { PluginSource } from "../box/plugins/source.ts";
import type { SandboxOptions } from "../box/isolation/sandbox/type.ts";
import { gridError, requireGridOptions } from "./error.ts";
import {
  type GridFile,
  inspectGrid,
  type LoadGridOptions,
  type ReadGridOptions,
  refused,
} from "./grid_file.ts";
import type { OptionTable } from "../core/text/option_table.ts";

const loadOptions: OptionTable<LoadGridOptions> = {
  definitions: true,
  activities: true,
  content: true,
  pluginFolders: true,
  insecure: true,
  sandbox: true,
  bundled: true,
  warn: true,
  nameOption: true,
};

/** A grid without errors. That is enough for {@linkcode backupGrid} and {@linkcode writeKeys}. */
export interface CheckedGrid {
  /** The path of its file, as it was given. */
  readonly path: string;
  /** Its boxes and agents. */
  readonly grid: Grid;
  /** Whether other machines may reach its boxes without certificates. */
  readonly insecure: boolean;
  /** How messages name options. */
  readonly nameOption: OptionNamer;
}

/** A grid with the code of its agents. */
export interface RunnableGrid {
  /** Its boxes and agents. */
  readonly grid: Grid;
  /** The definition of each type in it. */
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
  /** Where the definitions came from. @internal */
  readonly types: Loaded["types"];
  /** The files of the plugins that are composites. */
  readonly serviceFiles?: readonly string[] | undefined;
}

/** What {@linkcode loadGrid} returns. */
export interface LoadedGrid extends CheckedGrid, RunnableGrid {
  /** How its sandboxes are started, if it can have any. */
  readonly sandbox?: SandboxOptions | undefined;
  /** The activities that were given as code. A box loads the modules of the others when it starts. */
  readonly activities?: ActivitiesByAgent | undefined;
  /** The further folders in which its modules may be. */
  readonly pluginFolders?: readonly string[] | undefined;
  /**
   * The file and options that the grid was loaded from. A grid that lacks this cannot be changed while it runs.
   *
   * @internal
   */
  readonly written?: {
    readonly text: string;
    readonly draft: Draft;
    readonly file: GridFile;
    readonly options: LoadGridOptions & Pick<LoaderOptions, "imported">;
  } | undefined;
}

/**
 * Reads a grid file, loads the types of its agents, and checks the grid against them. The code of its plugins runs.
 *
 * @example A grid that is written in the program.
 * ```ts
 * import { defineAgent } from "ovid";
 * import { loadGrid } from "ovid/grid";
 *
 * const idler = defineAgent({ type: "idler", protocol: {}, on: {} });
 * const { grid } = await loadGrid("idle.json", {
 *   definitions: [idler],
 *   content: { agents: { kim: { type: "idler", box: "127.0.0.1:5000" } } },
 * });
 * console.log(grid.boxes); // [ "127.0.0.1:5000" ]
 * ```
 *
 * @throws {OvidError} `grid.unreadable`, `option.invalid`, or `grid.invalid` with one line for each mistake.
 */
export async function loadGrid(path: string, options: LoadGridOptions = {}): Promise<LoadedGrid> {
  requireGridOptions("load a grid", options, loadOptions);
  return await loadGridWith(path, options);
}

/**
 * Matches transient errors. A plugin that throws is usually wrong, but it may share a module that connects to a
 * database with its activities.
 */
const passingFailure =
  /\bE(?:CONN[A-Z]+|NOTFOUND|AI_AGAIN|TIMEDOUT|(?:HOST|NET)UNREACH)\b|[Cc]onnection (?:refused|reset|terminated)|fetch failed|error sending request|is starting up/;

/** Like {@linkcode loadGrid}, but also takes a text in place of the file, and types that run already. */
export async function loadGridWith(
  path: string,
  options: LoadGridOptions & Pick<ReadGridOptions, "text" | "isStored" | "running" | "imported">,
): Promise<LoadedGrid> {
  const { insecure = false, nameOption = asInCode, sandbox, activities, pluginFolders } = options;
  const file = await inspectGrid(path, options);
  const { grid, problems, loaded, serviceFiles, text, draft } = file;
  const { types, errors } = loaded;
  if (grid === undefined) {
    const error = refused("run", path, problems);
    const mayPass = errors.values().some((text) => passingFailure.test(text));
    throw mayPass ? gridError("start.failed", error.message) : error;
  }
  const refuse = (why: string) =>
    gridError("grid.invalid", `Cannot run grid ${JSON.stringify(path)}${why}`);
  for (const { id, type, sandbox: wantsSandbox } of grid.agents.values()) {
    if (roleOf(type) !== undefined && types.get(wholeType(type))?.sandboxed) {
      const option = nameOption("sandbox");
      throw refuse(` with ${option}: agents of type ${wholeType(type)} live on several boxes`);
    }
    if (wantsSandbox && options.definitions?.some((own) => own.type === type)) {
      throw refuse(`: agent ${id} asks for a sandbox, which only a plugin file can have`);
    }
  }
  const checked: CheckedGrid = { path, grid, insecure, nameOption };
  const runnable: RunnableGrid = { grid, definitions: definitionsOf(loaded), types, serviceFiles };
  const written = { text, draft, file, options };
  return { ...checked, ...runnable, sandbox, activities, pluginFolders, written };
}

/**
 * Checks a grid file without running its plugins.
 *
 * @param act What an error says cannot be done with the grid.
 */
export async function checkGridFile(
  act: string,
  path: string,
  options: LoadGridOptions = {},
): Promise<CheckedGrid> {
  const { insecure = false, nameOption = asInCode } = options;
  const { grid, problems } = await inspectGrid(path, { ...options, runPlugins: false });
  if (grid === undefined) throw refused(act, path, problems);
  return { path, grid, insecure, nameOption };
}

export function sourcesOf(types: Loaded["types"]): Map<string, PluginSource> {
  const sources = new Map<string, PluginSource>();
  for (const [type, { plugin, sandboxed }] of types) {
    const source = plugin?.source ?? sandboxed?.source;
    if (source !== undefined) sources.set(type, source);
  }
  return sources;
}
