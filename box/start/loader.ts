// Finds the definition of an agent type by the name in the grid: a built-in, an entry of the grid's `plugins`, a file
// in a plugin folder, or a path relative to the grid file.

import { dirname, isAbsolute, join, relative, resolve } from "@std/path";
import { isComposite } from "../../core/config/composite.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { messageOf, unlessThrown } from "../../core/error.ts";
import type { Json } from "../../core/data/data.ts";
import { isGateway, isReserved } from "../../core/grid/gateway.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { LoadedPlugin, LoadOptions } from "../plugins/load.ts";
import { ifThere, ignoreMissing, textOf } from "../if_there.ts";
import type { SandboxedType, SandboxOptions } from "../isolation/sandbox/type.ts";
import { asInCode, type OptionNamer } from "../../core/text/option_name.ts";
import { LoadError } from "../plugins/load_error.ts";
import { ConfinedFiles } from "./confined_files.ts";

/** The part of an agent's entry that concerns its type. */
export interface NamedType {
  /** The agent's name. A sandbox needs this and the boxes to expand a composite. */
  readonly id?: AgentId;
  /** Its box. */
  readonly box?: BoxId | undefined;
  /** Its boxes, if it has several. */
  readonly boxes?: readonly BoxId[];
  /** The name of the type as the grid file has it; undefined if that could not be read. */
  readonly type: string | undefined;
  /** The agent's attributes: a sandbox judges them when it describes the type. */
  readonly attrs?: { readonly [name: string]: Json } | undefined;
  /** Whether the grid asks for a sandbox; default false. */
  readonly sandbox?: boolean;
  /** The module with the agent's activities, relative to the grid file. */
  readonly activities?: string | undefined;
}

/** The source of type names: a grid, or a draft of one that still has errors. */
export interface TypeNames {
  /** The grid file, absolute. */
  readonly file: string;
  /** All agents. Only their values are read. */
  readonly agents: ReadonlyMap<unknown, NamedType>;
  /** The `plugins` of the grid file: the name of each type, and the path of its file. */
  readonly plugins: ReadonlyMap<string, string>;
}

/** Where to look for definitions. */
export interface LoaderOptions extends LoadOptions {
  /** The types that come with Ovid, by name. No plugin can replace them, except for `gateway`. */
  readonly builtIns: ReadonlyMap<string, AgentDefinition>;
  /** Further folders with plugins, in order; files there may import from anywhere. */
  readonly pluginFolders?: readonly string[] | undefined;
  /** How messages name options, in a program that offers them under other names. */
  readonly nameOption?: OptionNamer;
  /** Whether plugins are run at all; default true. */
  readonly plugins?: boolean;
  /**
   * How to run plugins in sandboxes: all of them, or those of agents that ask for it; `ignored` runs these without one.
   * Default: there are no sandboxes, and a type that asks for one is refused.
   */
  readonly sandbox?: SandboxOptions & { readonly all: boolean } | "ignored" | undefined;
  /**
   * Called with each type that only `sandbox.all` puts in a sandbox, and that imports parts of Ovid which sandboxes
   * lack. The type is then skipped; by default it is an error. With this option, such types are not meant to run, and
   * may declare any device.
   */
  readonly skip?: ((type: string) => void) | undefined;
  /**
   * Types that this program runs already, and whose files are not read again. A file that runs in a sandbox stays in
   * one, even if this version of the grid does not ask for it.
   *
   * @internal
   */
  readonly running?: ReadonlyMap<string, LoadedType> | undefined;
  /**
   * Skips other plugins once a composite is found, since its agents may ask for a sandbox for their files. The caller
   * expands it, and loads again.
   *
   * @internal
   */
  readonly stopsAtComposite?: boolean;
}

/** An agent type that was found. */
export interface LoadedType {
  /** The definition to run. Give those of all types to a box. */
  readonly definition: AgentDefinition;
  /** The file it came from; undefined for a built-in. */
  readonly file: string | undefined;
  /** The plugin that was run; undefined for a built-in. */
  readonly plugin?: LoadedPlugin;
  /** Present if it runs in sandboxes; the definition is then only a stand-in. */
  readonly sandboxed?: SandboxedType;
  /** Whether it is sandboxed only because its file runs in a sandbox already. @internal */
  readonly staysSandboxed?: boolean;
}

/** The types that a grid names: those that were found, and why the others were not. */
export interface Loaded {
  /** The types that can be used, by the names that the grid has for them. */
  readonly types: ReadonlyMap<string, LoadedType>;
  /** Type -> error, for types that were found but cannot be used. */
  readonly errors: ReadonlyMap<string, string>;
}

const extensions = [".ts", ".js"];

/** How many types are loaded at a time: describing one in a sandbox takes a process and half a second. */
const loadsAtOnce = 4;

/** Loads every type that `grid` names. A plugin's code runs when it is loaded. */
export async function loadTypes(grid: TypeNames, options: LoaderOptions): Promise<Loaded> {
  const types = new Map<string, LoadedType>();
  const errors = new Map<string, string>();
  for (const [name, path] of grid.plugins) {
    try {
      findBelow(path, grid.file, options);
    } catch (error) {
      errors.set(name, `plugin ${JSON.stringify(name)} ${messageOf(error)}`);
    }
    if (options.builtIns.has(name) && isReserved(name)) {
      errors.set(
        name,
        `plugin ${JSON.stringify(name)} has the name of a built-in type; give it another name`,
      );
    }
  }
  const names = new Set(Array.from(grid.agents.values(), (entry) => entry.type));
  const wanted = [...names].flatMap((type) => type === undefined || errors.has(type) ? [] : [type]);
  const confined = confinedIn(grid, options);
  const found = new Map<string, LoadedType | string | undefined>();
  const rounds = options.stopsAtComposite ? roundsOf(wanted, grid, options, confined) : [wanted];
  for (const round of rounds) {
    for (let next = 0; next < round.length; next += loadsAtOnce) {
      const load = async (type: string) =>
        found.set(type, await loadType(type, grid, options, confined));
      await Promise.all(round.slice(next, next + loadsAtOnce).map(load));
    }
    if (found.values().some((each) => typeof each === "object" && isComposite(each.definition))) {
      break;
    }
  }
  for (const type of wanted) {
    const each = found.get(type);
    if (typeof each === "string") errors.set(type, each);
    else if (each !== undefined) types.set(type, each);
  }
  return { types, errors };
}

/** The order of loading: the types in sandboxes, those whose text defines a composite, and then all others. */
function roundsOf(
  types: readonly string[],
  grid: TypeNames,
  options: LoaderOptions,
  { asked, running }: Confined,
): string[][] {
  const rounds = Object.groupBy(types, (type) => {
    const file = unlessThrown(() => findFile(type, grid, options));
    if (file === undefined) return "others";
    if (asked.has(file) || running.has(file)) return "confined";
    const text = unlessThrown(() => textOf(file)) ?? "";
    return /\bdefineService\s*[<(]/.test(text) ? "composites" : "others";
  });
  return [rounds.confined ?? [], rounds.composites ?? [], rounds.others ?? []];
}

/** The files for which the grid asks for a sandbox, and those that run in one already. */
interface Confined {
  readonly asked: ConfinedFiles;
  readonly running: ConfinedFiles;
}

function confinedIn(grid: TypeNames, options: LoaderOptions): Confined {
  const asked = [...grid.agents.values()].flatMap(({ type, sandbox }) =>
    sandbox && type !== undefined ? unlessThrown(() => findFile(type, grid, options)) ?? [] : []
  );
  const running = [...options.running?.values() ?? []]
    .flatMap(({ file, sandboxed }) => sandboxed && file || []);
  const confine = (files: string[]) =>
    new ConfinedFiles(options.sandbox === "ignored" ? [] : files);
  return { asked: confine(asked), running: confine(running) };
}

/** Loads a type. Returns the error if it cannot be used, or undefined if there is no such type. */
async function loadType(
  type: string,
  grid: TypeNames,
  options: LoaderOptions,
  confined: Confined,
): Promise<LoadedType | string | undefined> {
  const builtIn = options.builtIns.get(type);
  const given = builtIn && { definition: builtIn, file: undefined };
  if (builtIn !== undefined && !isGateway(builtIn)) return given;
  try {
    const file = findFile(type, grid, options);
    if (file === undefined) return given;
    if (options.plugins === false) {
      return `is the plugin ${file}, and plugins are not to be run`;
    }
    return await loadFrom(file, type, grid, options, confined);
  } catch (error) {
    return error instanceof LoadError ? error.brief : messageOf(error);
  }
}

/** Whether a module has failed only by the error of a plugin that it imports, which is reported already. */
export function repeatsPluginError({ errors }: Loaded, error: unknown): boolean {
  return errors.values().some((reason) => messageOf(error).endsWith(reason));
}

async function loadFrom(
  file: string,
  type: string,
  { agents, file: gridFile }: TypeNames,
  options: LoaderOptions,
  confined: Confined,
): Promise<LoadedType | undefined> {
  const { sandbox, skip } = options;
  const own = [...agents.values()].filter((each) => each.type === type);
  // If one agent asks for a sandbox, its file runs in sandboxes for all agents.
  const asked = confined.asked.has(file) || confined.running.has(file);
  if (asked && sandbox === undefined) {
    throw new Error("is to run in a sandbox, but sandboxes are not available here");
  }
  const activities = own.flatMap((each) => each.activities ?? []);
  const modules = [file, ...activities.map((path) => resolve(dirname(gridFile), path))];
  if (sandbox !== undefined && sandbox !== "ignored" && (asked || sandbox.all)) {
    const isOnlyDescribed = !asked && skip !== undefined;
    const entries = own.flatMap(({ id, box, boxes = box === undefined ? [] : [box], attrs = {} }) =>
      id === undefined ? [] : [{ name: id, boxes, attrs }]
    );
    const attrs = own.map((each) => each.attrs ?? {});
    const { bundleConfined, describeConfined, fitsWithAllOfOvid } = await import(
      "../isolation/sandbox/type.ts"
    );
    const bundle = await bundleConfined(file).catch(async (error) => {
      if (asked || skip === undefined || !await fitsWithAllOfOvid(file)) throw error;
    });
    // A box will run this type outside a sandbox. The grid may be untrusted, so only its own files are read.
    if (isOnlyDescribed) {
      const allowed = modules.filter((each) => isAllowed(each, gridFile, options.pluginFolders));
      await requireNoConfinedImport(allowed, confined);
    }
    if (bundle === undefined) return void skip?.(type);
    const described = { ...sandbox, isOnlyDescribed };
    const sandboxed = await describeConfined(bundle, attrs, described, entries);
    const staysSandboxed = !sandbox.all && !confined.asked.has(file);
    return { definition: sandboxed.definition, file, sandboxed, staysSandboxed };
  }
  await requireNoConfinedImport(modules, confined);
  const running = options.running?.get(type);
  if (running?.file === file && running.sandboxed === undefined) return running;
  const { loadPlugin } = await import("../plugins/load.ts");
  const plugin = await loadPlugin(file, options);
  return { definition: plugin.definition, file, plugin };
}

async function requireNoConfinedImport(
  modules: string[],
  { asked, running }: Confined,
): Promise<void> {
  for (const module of new Set(modules)) {
    for (const files of [asked, running]) await files.requireNotImportedBy(module);
  }
}

/** Only the definitions, as a host needs them. */
export function definitionsOf(loaded: Loaded): Map<string, AgentDefinition> {
  return new Map(Array.from(loaded.types, ([type, { definition }]) => [type, definition]));
}

/** The plugin folders that exist, the one beside the grid file last. */
function pluginFolders(
  grid: TypeNames,
  { pluginFolders: folders = [] }: Pick<LoaderOptions, "pluginFolders">,
): string[] {
  return [...folders.map((folder) => resolve(folder)), join(dirname(grid.file), "plugins")];
}

/** The files in plugin folders that could be types: name -> file. */
export async function listPlugins(
  grid: TypeNames,
  options: LoaderOptions,
): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  for (const [name, path] of grid.plugins) {
    const file = resolve(dirname(grid.file), path);
    if (isAllowed(file, grid.file, options.pluginFolders)) found.set(name, file);
  }
  for (const folder of pluginFolders(grid, options)) {
    for (const entry of await Array.fromAsync(Deno.readDir(folder)).catch(ignoreMissing) ?? []) {
      const [, name] = /^(.*)(?<!_test|_bench)\.[tj]s$/.exec(entry.name) ?? [];
      if (entry.isFile && name !== undefined) found.getOrInsert(name, join(folder, entry.name));
    }
  }
  return found;
}

/**
 * The file of a plugin; undefined if no plugin has that name.
 *
 * @throws {Error} if it is outside the folders that may have plugins.
 */
export function findFile(
  type: string,
  grid: TypeNames,
  options: Pick<LoaderOptions, "pluginFolders" | "nameOption">,
): string | undefined {
  const listed = grid.plugins.get(type);
  if (listed !== undefined) return resolve(dirname(grid.file), listed);
  const isPath = type.includes("/") || extensions.some((extension) => type.endsWith(extension));
  if (isPath) return findBelow(type, grid.file, options);
  const file = pluginFolders(grid, options)
    .flatMap((folder) => extensions.map((extension) => join(folder, type + extension)))
    .find((file) => ifThere(() => Deno.statSync(file))?.isFile);
  return file && findBelow(file, grid.file, options);
}

/**
 * Resolves a path in a grid file. An untrusted grid must not run code from anywhere on the disk, so the path must stay
 * below the grid's folder, unless the caller names a plugin folder.
 *
 * @param options Present where the user can name other folders that it may be in.
 * @throws {Error} if it is outside of these folders.
 */
export function findBelow(
  path: string,
  gridFile: string,
  options?: {
    readonly pluginFolders?: readonly string[] | undefined;
    readonly nameOption?: OptionNamer | undefined;
  },
): string {
  const home = dirname(gridFile);
  const file = resolve(home, path);
  const { pluginFolders, nameOption = asInCode } = options ?? {};
  if (!isAllowed(file, gridFile, pluginFolders)) {
    const other = options === undefined ? "" : ` or ${nameOption("pluginFolders", "FOLDER")}`;
    throw new Error(`is outside the grid's folder ${home}, expected a path below it${other}`);
  }
  return file;
}

function isAllowed(file: string, gridFile: string, pluginFolders: readonly string[] = []): boolean {
  const folders = [dirname(gridFile), ...pluginFolders].map((folder) => resolve(folder));
  if (!folders.some((folder) => isBelow(folder, file))) return false;
  // A symbolic link may lead out of a folder, at the file or on the way to it.
  const target = unlessThrown(() => Deno.realPathSync(file));
  return target === undefined ||
    folders.some((folder) =>
      isBelow(unlessThrown(() => Deno.realPathSync(folder)) ?? folder, target)
    );
}

function isBelow(folder: string, file: string): boolean {
  const path = relative(folder, file);
  // A backslash separates folders on Windows and in file URLs, so `..\` is refused on every system.
  return path !== "" && !path.split(/[\\/]/).includes("..") && !isAbsolute(path);
}
