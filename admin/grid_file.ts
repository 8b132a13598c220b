// Reads a grid file: parses it, loads the agent types that it names, and checks the grid against them.

import { dirname, join, relative, resolve } from "@std/path";
import { checkGrid } from "../core/config/check.ts";
import type { Draft, DraftEntry } from "../core/config/draft.ts";
import { expandAgents } from "../core/config/expand.ts";
import { gridLimits } from "../core/config/form.ts";
import { parseGrid } from "../core/config/parse.ts";
import {
  compareProblems,
  describeProblem,
  type Problem,
  type Source,
} from "../core/config/problem.ts";
import { decodeSavedJson } from "../core/config/saved_json.ts";
import {
  builtInComposites,
  isComposite,
  type Service,
  type Services,
} from "../core/config/composite.ts";
import type { AgentShape, LookUp } from "../core/config/shape.ts";
import type { Json } from "../core/data/data.ts";
import { fieldsOf, mapValues } from "../core/data/record.ts";
import type { AgentDefinition } from "../core/definitions/define.ts";
import { withSafeDefaults } from "../core/definitions/safe_defaults.ts";
import type { OvidError } from "../core/error.ts";
import { isReserved } from "../core/grid/gateway.ts";
import type { Grid } from "../core/grid/grid.ts";
import { asInCode, type OptionNamer } from "../core/text/option_name.ts";
import { roleOf, wholeType } from "../core/grid/parts.ts";
import { anything } from "../core/schema/schema.ts";
import type { ActivitiesByAgent } from "../box/devices/activities.ts";
import {
  definitionsOf,
  listPlugins,
  type Loaded,
  type LoadedType,
  type LoaderOptions,
  loadTypes,
} from "../box/start/loader.ts";
import type { SandboxOptions } from "../box/isolation/sandbox/type.ts";
import { builtInTypes, loadBuiltIns } from "../box/start/built_ins.ts";
import { gridError } from "./error.ts";
import { describeFileError, readBytes } from "./files.ts";
import { slashed } from "../box/system.ts";

/** The largest grid file. A character takes at most three bytes, so a larger one is past the limit in any encoding. */
const gridBytesMax = 3 * gridLimits.charactersMax;

/** How to load a grid. */
export interface LoadGridOptions {
  /** The program's own agent types, which the grid names by their `type`. They go before plugins of the same name. */
  readonly definitions?: readonly AgentDefinition[] | undefined;
  /** The code of activities, by the names of their agents. It goes before the modules that the grid names. */
  readonly activities?: ActivitiesByAgent | undefined;
  /** What the grid file would contain. The file need not exist then: its path only says where data and plugins are. */
  readonly content?: Json | undefined;
  /** Further folders with plugins. Default: only `plugins/` beside the grid file. */
  readonly pluginFolders?: readonly string[] | undefined;
  /** Allows addresses that other machines can reach, without certificates: anyone who can connect can act as any agent. */
  readonly insecure?: boolean | undefined;
  /** How to start sandboxes, and whether all plugins run in them. Default: a grid that asks for one is refused. */
  readonly sandbox?: SandboxOptions & { readonly all: boolean } | undefined;
  /** Reads every plugin anew and keeps its texts, so that its files can be watched. Default: the runtime reads each once. */
  readonly bundled?: boolean | undefined;
  /** Gets warnings about the encoding of the file. Default: they are dropped. */
  readonly warn?: ((text: string) => void) | undefined;
  /** How messages about this grid name options, in a program that offers them under other names. */
  readonly nameOption?: OptionNamer | undefined;
}

type OfLoader = Pick<LoaderOptions, "importModule" | "rewriter" | "running" | "imported">;

export interface ReadGridOptions extends Omit<LoadGridOptions, "sandbox">, OfLoader {
  /** Whether plugins are loaded, which runs their code; otherwise their attrs are not checked. Default: true. */
  readonly runPlugins?: boolean;
  readonly sandbox?: LoaderOptions["sandbox"];
  /** Collects the plugins that use more of Ovid than a sandbox has; without it, each is an error. */
  readonly skipped?: Set<string> | undefined;
  /** The text of the file, which is then not read. */
  readonly text?: string | undefined;
  /** Whether `text` is one that a box has stored. */
  readonly isStored?: boolean | undefined;
}

export interface GridFile {
  /** The grid; undefined if there are errors. */
  readonly grid: Grid | undefined;
  readonly problems: readonly Problem[];
  readonly text: string;
  readonly draft: Draft;
  readonly source: Source;
  readonly loaded: Loaded;
  readonly lookUp: LookUp;
  /** The plugins that are composites, which `loaded` does not have. */
  readonly serviceFiles?: readonly string[] | undefined;
  readonly pluginFolders?: readonly string[] | undefined;
  /** Checks the grid again with new code for one type, as a reload must. */
  withType(type: string, code: LoadedType): GridFile;
}

/**
 * Reads and checks a grid file.
 *
 * @throws {OvidError} `grid.unreadable`, or `option.invalid` if the types of `definitions` clash.
 */
export async function inspectGrid(path: string, options: ReadGridOptions): Promise<GridFile> {
  const text = options.text ??
    (options.content === undefined
      ? await readGridText(path, options)
      : JSON.stringify(options.content, undefined, 2));
  return await inspectText(text, path, options, builtInComposites);
}

async function readGridText(path: string, { warn }: ReadGridOptions): Promise<string> {
  const refuse = (why: string) =>
    gridError("grid.unreadable", `Cannot read grid ${JSON.stringify(path)}: ${why}`);
  let text: string;
  try {
    text = decodeSavedJson(await readBytes(path, gridBytesMax), path, {
      onGuess: ({ line, reason }) => warn?.(`${path}: line ${line} ${reason}`),
    });
  } catch (error) {
    throw refuse(describeFileError(error));
  }
  if (!/\.[cm]?[jt]sx?$/.test(path)) return text;
  throw refuse("it is a program. Pass the grid file that names it");
}

async function inspectText(
  text: string,
  path: string,
  options: ReadGridOptions,
  services: Services,
): Promise<GridFile> {
  const { runPlugins = true, skipped, insecure = false, nameOption = asInCode, isStored } = options;
  const { grid, draft, problems, source } = parseGrid(text, path, { services, isStored });
  const file = resolve(path);
  // A composite chooses the plugins of its agents, so its sandbox holds for them too.
  const confine = (entry: DraftEntry): DraftEntry =>
    entry.owner !== undefined && draft.agents.get(entry.owner)?.sandbox
      ? { ...entry, sandbox: true }
      : entry;
  // The parts of an agent on several boxes are made from its own type. A file may name them, as `check --expand` does.
  const agents = new Map(
    [...expandAgents(draft), ...draft.agents].map(([id, entry]) =>
      [id, confine(ownerIn(entry))] as const
    )
      .filter(([, { type = "" }]) => roleOf(type) === undefined && !services.has(type)),
  );
  const types = Array.from(agents.values(), ({ type }) => type ?? "");
  const own = await byType(options.definitions ?? []);
  const builtIns = new Map([...await loadBuiltIns([...types, ...draft.plugins.keys()]), ...own]);
  const skip = skipped && ((type: string) => void skipped.add(type));
  const loader = { ...options, builtIns, nameOption, skip };
  const names = { file, agents, plugins: draft.plugins };
  const listed = await listPlugins(names, loader);
  const plain: Loaded = runPlugins
    ? await loadTypes(names, { ...loader, stopsAtComposite: true })
    : { types: new Map(), errors: new Map() };
  const found = compositesIn(plain, file);
  if (found.size > 0) {
    // The agents of these composites may be of further types.
    const expanded = await inspectText(text, path, options, new Map([...services, ...found]));
    const files = [...found.keys()].flatMap((type) => plain.types.get(type)?.file ?? []);
    return { ...expanded, serviceFiles: [...files, ...expanded.serviceFiles ?? []] };
  }
  const checked = (loaded: Loaded): GridFile => {
    const lookUp: LookUp = (type) => {
      const composite = services.get(type);
      if (composite !== undefined) return composite;
      if (!runPlugins || skipped?.has(type)) {
        const plugin = notLoaded(type, [...listed.keys(), ...draft.plugins.keys()]);
        return isReserved(type)
          ? builtIns.get(type) ?? plugin
          : own.get(type) ?? plugin ?? builtIns.get(type);
      }
      const error = loaded.errors.get(type);
      return error === undefined ? loaded.types.get(type)?.definition : { error };
    };
    const all = [
      ...problems,
      ...checkGrid(draft, source, {
        lookUp,
        known: [...builtInTypes, ...builtInComposites.keys(), ...own.keys(), ...listed.keys()],
        builtIn: builtInTypes.filter((type) => isReserved(type) || !listed.has(type)),
        insecure,
        nameOption,
      }),
    ].sort(compareProblems);
    const failed = grid === undefined || all.some((problem) => problem.severity === "error");
    return {
      text,
      draft,
      source,
      loaded,
      lookUp,
      grid: failed ? undefined : { ...grid, file },
      problems: all,
      pluginFolders: options.pluginFolders,
      withType: (type, code) =>
        checked({ ...loaded, types: new Map(loaded.types).set(type, code) }),
    };
  };
  return checked(await addParts(plain, grid));
}

async function byType(
  definitions: readonly AgentDefinition[],
): Promise<Map<string, AgentDefinition>> {
  const own = new Map<string, AgentDefinition>();
  for (const definition of new Set(definitions)) {
    const { type } = definition;
    const isBuiltIn = builtInTypes.includes(type) && isReserved(type);
    if (own.has(type) || isBuiltIn || builtInComposites.has(type)) {
      const other = own.has(type) ? "another definition" : "a built-in";
      const cannot = `Cannot use a definition of type ${JSON.stringify(type)}`;
      throw gridError("option.invalid", `${cannot}: ${other} has that type; give it another one`);
    }
    const { readProgram, withSurroundings } = await import("../box/plugins/surroundings.ts");
    own.set(type, await withSurroundings(withSafeDefaults(definition), readProgram));
  }
  return own;
}

/** The agent that an executor runs; any other entry as it is. */
function ownerIn(entry: DraftEntry): DraftEntry {
  const { type = "", attrs } = entry;
  if (roleOf(type) !== "executor") return entry;
  return { ...entry, type: wholeType(type), attrs: fieldsOf(attrs?.agent) as DraftEntry["attrs"] };
}

/** The plugins that are composites. Paths in what they return are relative to their own files. */
function compositesIn({ types }: Loaded, gridFile: string): Services {
  const found = new Map<string, Service>();
  for (const [type, { definition, file = gridFile }] of types) {
    if (!isComposite(definition)) continue;
    const folder = relative(dirname(gridFile), dirname(file));
    const placed = (type: string) => /^\./.test(type) ? `./${slashed(join(folder, type))}` : type;
    const expand: Service["expand"] = (entry) =>
      mapValues(definition.expand(entry), (agent) => {
        const module = agent?.activities;
        const activities = typeof module === "string" &&
          { activities: `./${slashed(join(folder, module))}` };
        return { ...agent, type: placed(agent?.type), ...activities };
      });
    found.set(type, { ...definition, expand });
  }
  return found;
}

/** Adds the types of the parts of agents that live on several boxes. Few grids need the code for it. */
async function addParts(loaded: Loaded, grid: Grid | undefined): Promise<Loaded> {
  const parts = [...grid?.agents.values() ?? []].filter(({ type }) => roleOf(type) !== undefined);
  if (grid === undefined || parts.length === 0) return loaded;
  const { withParts } = await import("../agents/replicated/definitions.ts");
  const types = new Map(loaded.types);
  for (const [type, definition] of withParts(definitionsOf(loaded), grid)) {
    if (!types.has(type)) types.set(type, { definition, file: undefined });
  }
  return { ...loaded, types };
}

/** The stand-in for a plugin that was not loaded: it accepts any attrs. */
function notLoaded(type: string, listed: readonly string[]): AgentShape | undefined {
  const isPath = type.includes("/") || /\.[jt]s$/.test(type);
  return isPath || listed.includes(type) ? { type, doc: "", attrs: anything } : undefined;
}

/** The error for an unusable grid, with all its problems, one for each line. */
export function refused(act: string, path: string, problems: readonly Problem[]): OvidError {
  const errors = problems.filter((problem) => problem.severity === "error");
  const lines = [`Cannot ${act} grid ${JSON.stringify(path)}:`, ...errors.map(describeProblem)];
  return gridError("grid.invalid", lines.join("\n"));
}
