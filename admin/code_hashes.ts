// The hashes by which `ovid apply` compares its code with that of each box. Packages are left to the lock file.

import { dirname, join, relative, resolve } from "@std/path";
import { unlessThrown } from "../core/error.ts";
import type { BoxId } from "../core/id.ts";
import type { ActivitiesByAgent } from "../box/devices/activities.ts";
import { ifThere } from "../box/if_there.ts";
import { activityModules } from "./activities.ts";
import type { LoadedGrid } from "./load.ts";
import type { OwnFile } from "../box/plugins/own_files.ts";
import { type ModuleFiles, pin } from "../box/plugins/pinned.ts";
import { slashed } from "../box/system.ts";

type Hashes = Record<string, string>;

/** The hashes of each plugin of a grid, by its type, and of each module with activities of one box, by its path. */
export type CodeHashes = {
  /** One hash of {@linkcode Sources.nearby}. */
  readonly code: Hashes;
  /** A hash for each of {@linkcode Sources.imports}. */
  readonly imports: Record<string, Hashes>;
};

/** The texts that a module is made of. */
interface Sources {
  readonly files: ModuleFiles;
  /** The module's own text, and those of the files beside or below it that it imports. */
  readonly nearby: readonly string[];
  /** The text that each import leads to, by the importer's folder and the specifier. */
  readonly imports: ReadonlyMap<string, string>;
}

interface CodeModule {
  readonly file: string;
  /** The definition or the activities that the module exports, if it has been loaded. */
  readonly code: object | undefined;
  /** Whether it is a plugin that the runtime has read itself. */
  readonly isImported?: boolean;
}

/** The code that a box runs. Its files may be replaced, as by `git pull`, so their texts are kept from when it was loaded. */
export class RunningCode {
  /** The sources, by the definition or the activities that were loaded from them. */
  readonly #sources = new WeakMap<object, Promise<Sources>>();
  /** The texts of imported files, by path. The runtime never rereads a file, so later plugins get these texts too. */
  readonly #imported = new Map<string, string>();

  /** Remembers a grid's code, and pins it for a restart. Call it once that code is loaded. */
  async remember(loaded: LoadedGrid, box: BoxId, activities?: ActivitiesByAgent): Promise<void> {
    for (const module of modulesOf(loaded, box, activities)) {
      pin(module.file, (await this.sourcesOf(module)).files);
    }
    for (const file of loaded.serviceFiles ?? []) pin(file, await filesOf(file));
  }

  /** The hashes of a grid's code as it was loaded. */
  async hashesOf(
    loaded: LoadedGrid,
    box: BoxId,
    activities?: ActivitiesByAgent,
  ): Promise<CodeHashes> {
    const hashes: CodeHashes = { code: {}, imports: {} };
    for (const { name, ...module } of modulesOf(loaded, box, activities)) {
      const { nearby, imports } = await this.sourcesOf(module);
      const byImport: Hashes = {};
      // Shortened, since those of a whole project must fit into one message.
      for (const [key, text] of imports) byImport[key] = (await hashOf([text])).slice(0, 16);
      hashes.code[name] = await hashOf(nearby);
      hashes.imports[name] = byImport;
    }
    return hashes;
  }

  /** Reads the sources of `code` the first time, and remembers them. */
  sourcesOf({ file, code, isImported }: CodeModule): Promise<Sources> {
    const read = () => readTexts(file, isImported ? this.#imported : new Map());
    return code === undefined ? read() : this.#sources.getOrInsertComputed(code, read);
  }
}

/** The hashes of the files as they are now. */
export function hashesOnDisk(loaded: LoadedGrid, box: BoxId): Promise<CodeHashes> {
  return new RunningCode().hashesOf(loaded, box);
}

/**
 * The modules of `ours` whose code differs in `theirs`. An import counts only if it leads to a user's file on both
 * sides: an export drops files that have only types, and makes packages of a workspace's folders.
 */
export function differingModules(ours: CodeHashes, theirs: CodeHashes): string[] {
  return Object.keys(ours.code).filter((name) =>
    ours.code[name] !== theirs.code[name] ||
    Object.entries(ours.imports[name] ?? {})
      .some(([key, hash]) => hash !== (theirs.imports[name]?.[key] ?? hash))
  );
}

/** Whether any of these files, or one that it imports, has been written since this time of day. */
export async function isWrittenSince(modules: Iterable<string>, at: number): Promise<boolean> {
  const imported = await Promise.all(Array.from(modules, filesOf));
  return imported.flatMap((files) => [...files.keys()]).some((file) => {
    // A copy may keep the time of its original as `mtime`, and `ctime` has only whole seconds.
    const { mtime, ctime } = ifThere(() => Deno.statSync(file)) ?? {};
    return Math.max(Number(mtime ?? 0), Number(ctime ?? 0)) > at;
  });
}

/** The plugins, and the modules with activities of one box. */
function modulesOf(
  loaded: LoadedGrid,
  box: BoxId,
  activities: ActivitiesByAgent = {},
): (CodeModule & { name: string })[] {
  const plugins = [...loaded.types].flatMap(([name, { file, definition: code, plugin }]) =>
    file ? { name, file, code, isImported: plugin !== undefined && !plugin.sources } : []
  );
  const modules = activityModules(loaded, box).map(({ file, users: [user] }) => (
    { name: user?.entry.activities ?? file, file, code: activities[user?.name ?? ""] }
  ));
  return [...plugins, ...modules];
}

/** A module, and the user's files that it imports. */
export async function filesOf(module: string): Promise<Map<string, OwnFile>> {
  const { readSources } = await import("../box/plugins/sources.ts");
  return (await readSources(module)).files;
}

/** @param known Texts that replace those of the files, by path. The other files' texts are added to it. */
async function readTexts(module: string, known: Map<string, string>): Promise<Sources> {
  const files = await filesOf(module);
  const folderOf = (file: string) =>
    ifThere(() => Deno.realPathSync(dirname(file))) ?? dirname(file);
  const imports = new Map<string, string>();
  for (const [path, importer] of files) {
    known.getOrInsert(path, importer.text);
    const folder = relative(folderOf(module), folderOf(path));
    for (const [specifier, target = ""] of importer.imports) {
      const key = specifier.startsWith(".")
        ? `./${join(folder, specifier)}`
        : `${folder}:${specifier}`;
      const file = files.get(target);
      if (file !== undefined) imports.set(slashed(key), known.getOrInsert(target, file.text));
    }
  }
  const loaded = new Map(
    files.entries().map(([path, file]) => [path, { ...file, text: known.get(path) ?? file.text }]),
  );
  return { files: loaded, nearby: nearbyTexts(module, files), imports };
}

const relativeImport =
  /\b(?:from|import)\s*\(?\s*["'](\.\.?\/[^"'\n]+\.(?:[cm]?[jt]sx?|json))["']/g;

/**
 * The texts of a file, and of those beside or below it that it imports. Boxes and commands of the
 * previous release must come to the same list.
 */
function nearbyTexts(file: string, files: ModuleFiles): string[] {
  const texts = new Map([[file, ""]]);
  for (const each of texts.keys()) {
    const text = files.get(each)?.text ?? unlessThrown(() => Deno.readTextFileSync(each)) ?? "";
    texts.set(each, text);
    for (const [, path = ""] of text.matchAll(relativeImport)) {
      const imported = resolve(dirname(each), path);
      if (imported.startsWith(dirname(file))) texts.getOrInsert(imported, "");
    }
  }
  return [...texts.values()];
}

async function hashOf(texts: readonly string[]): Promise<string> {
  // Git may have checked a file out with other line ends.
  const json = JSON.stringify(texts.map((text) => text.replaceAll("\r\n", "\n")));
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(json));
  return new Uint8Array(digest).toHex();
}
