// Takes the packages that a user's files import out of their project. Installers lay them out in
// many ways, with links and caches, so none of that is copied. Each package gets a folder
// node_modules/NAME@VERSION, and import maps record what each import meant in the project.

import { basename, dirname, join, relative, SEPARATOR, toFileUrl } from "@std/path";
import { isFolder } from "../../box/if_there.ts";
import { cachedFile, cachedText, parseRequest } from "../../box/plugins/deno_cache.ts";
import type { ImportGraph } from "../../box/plugins/graph.ts";
import { isInstalled, type Projects, realPath, zodVersion } from "../../box/plugins/project.ts";
import { isRemote, type Resolved } from "../../box/plugins/resolver.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { backupOf, isBackupMarker } from "./backup_files.ts";
import { isPath, pathOf, scriptAt } from "../../box/plugins/own_files.ts";

const packageName = /^(?:@[\w.-]+\/)?[\w-][\w.-]*$/;

/** The file name of the import maps. */
const mapName = "deno.jsonc";

/** Whether some import needs more than Ovid and the files that are named by paths. */
export function needsProject({ modules }: ImportGraph): boolean {
  return modules.values().some((imports) => imports.entries().some(needsMapping));
}

function needsMapping([specifier, { external }]: [string, Resolved]): boolean {
  return !isPath(specifier) && external !== specifier && external !== `node:${specifier}`;
}

/** The user's own modules, and those of linked packages. */
export function ownModules({ modules, resolver }: ImportGraph): string[] {
  return modules.keys().filter((module) => !resolver.isPackaged(module)).toArray();
}

/**
 * A tsconfig.json for each folder whose modules need one, by its path. The project's own may lie
 * outside the export, or extend a package that is not in it.
 */
function tsconfigsOf({ modules, resolver }: ImportGraph): Map<string, string> {
  const configured = [...modules.keys()].map((file) => ({ file, ...resolver.optionsOf(file) }))
    .filter(({ configs }) => configs.length > 0);
  const byPath = Map.groupBy(configured, ({ file }) => join(dirname(file), "tsconfig.json"));
  return new Map(Array.from(byPath, ([path, all]) => {
    const compilerOptions = Object.assign({}, ...all.map((each) => each.compilerOptions));
    const files = all.filter(({ compilerOptions: own }) =>
      "experimentalDecorators" in own || "useDefineForClassFields" in own
    ).map(({ file }) => basename(file));
    return [path, `${JSON.stringify({ compilerOptions, files }, undefined, 2)}\n`];
  }));
}

/** The package.json of each of the user's folders that is imported for its `main`, by its path. */
function mainsOf(graph: ImportGraph): [string, string][] {
  return ownModules(graph).flatMap((module) =>
    [...graph.modules.get(module)?.keys() ?? []].filter(isPath)
      .map((specifier) => scriptAt(pathOf(specifier, module)))
  ).filter(isFolder).map((folder) => join(folder, "package.json"))
    .map((file) => [file, Deno.readTextFileSync(file)]);
}

/** The packages of an import graph, laid out for an export. */
export class CarriedPackages {
  readonly #graph: ImportGraph;
  /** The present folder of each package, and the name of its new one. */
  readonly #names = new Map<string, string>();

  constructor(graph: ImportGraph) {
    this.#graph = graph;
    for (const folder of this.#packaged().flatMap((module) => this.#folderOf(module) ?? [])) {
      this.#add(folder);
    }
  }

  /** Registers a package, and returns the name of its new folder. */
  #add(folder: string): string {
    return this.#names.getOrInsertComputed(folder, () => {
      const { name = "package", version = "0" } = this.#graph.resolver.projects.manifest(folder);
      let own = `${name}@${version}`.replaceAll(/[^\w@.-]/g, "+");
      // pnpm installs a version once for each set of its peers.
      while (this.#names.values().some((taken) => taken === own)) own += "_";
      return own;
    });
  }

  /**
   * Adds the installed packages that the project and its packages declare. Native parts and the
   * code of workers are loaded by names that no import shows.
   *
   * @returns The added packages, and the symlinks by which Node finds each package, as paths and
   * targets below node_modules.
   */
  addDeclared(): { added: string[]; links: Map<string, string> } {
    const { projects } = this.#graph.resolver;
    const before = this.#names.size;
    const links = new Map<string, string>();
    const follow = (manifest: string, below: string) => {
      const { dependencies, optionalDependencies, peerDependencies } = projects.read(manifest) ??
        {};
      const lists = [dependencies, optionalDependencies, peerDependencies];
      for (const name of lists.flatMap((list) => Object.keys(fieldsOf(list)))) {
        const found = packageName.test(name) && projects.installed(name, manifest);
        const folder = found && Deno.realPathSync(found);
        // The files of a linked package count as the user's own.
        if (!folder || !isInstalled(folder) || name === "ovid") continue;
        if (name === "zod" && projects.manifest(folder).version === zodVersion) continue;
        // Also link the package at the top, as npm hoists it: a package may load one that only
        // another has declared.
        for (const path of [join(below, name), name]) links.getOrInsert(path, this.#add(folder));
      }
    };
    const nearest = (module: string) => projects.above(module, "package.json").slice(0, 1);
    const own = needsProject(this.#graph) ? ownModules(this.#graph) : [];
    for (const manifest of new Set(own.flatMap(nearest))) follow(manifest, ".");
    for (const [folder, name] of this.#names) {
      follow(join(folder, "package.json"), join(name, "node_modules"));
      // Link generated folders such as .prisma, which no package declares.
      if (basename(folder).startsWith(".")) links.getOrInsert(basename(folder), name);
    }
    return { added: [...this.#names.values()].slice(before), links };
  }

  /**
   * The import map and other configuration that the user's files below `root` need, by path.
   *
   * @param home The folder that will have the packages; by default node_modules in `root`.
   */
  ownMap(root: string, home?: string): Map<string, string> {
    const configs = new Map([...tsconfigsOf(this.#graph), ...mainsOf(this.#graph)]);
    if (!needsProject(this.#graph)) return configs;
    const map = this.#importMap(ownModules(this.#graph), (module) => {
      if (!this.#graph.resolver.isPackaged(module)) return pathUrl(relative(root, module));
      const path = join(home ?? "node_modules", this.#placeOf(module));
      return home === undefined ? pathUrl(path) : toFileUrl(path).href;
    });
    return configs.set(join(root, mapName), map);
  }

  /**
   * The modules that are imported, with their package.json and their import map, by their paths
   * below `root`.
   */
  imported(root: string): Map<string, Uint8Array> {
    const { projects } = this.#graph.resolver;
    const modules = this.#packaged();
    const manifests = modules.filter((module) => !isRemote(module)).flatMap((module) =>
      projects.above(module, "package.json").filter((file) =>
        this.#folderOf(file) === this.#folderOf(module)
      )
    );
    return this.#read([...modules, ...manifests], root);
  }

  /** Like `imported`, but with all files of the packages, such as their data and native addons. */
  whole(root: string): Map<string, Uint8Array> {
    return this.#read([...this.#packaged(), ...this.#names.keys().flatMap(filesOfPackage)], root);
  }

  /** The paths below `root` of the packages' executable files. */
  executables(root: string): string[] {
    return this.#names.keys().flatMap(filesOfPackage)
      .filter((file) => (Deno.statSync(file).mode ?? 0) & 0o100)
      .map((file) => join(root, "node_modules", this.#placeOf(file))).toArray();
  }

  #read(files: readonly string[], root: string): Map<string, Uint8Array> {
    if (files.length === 0) return new Map();
    const home = join(root, "node_modules");
    const map = this.#importMap(
      this.#packaged(),
      (module) =>
        pathUrl(
          this.#graph.resolver.isPackaged(module) ? this.#placeOf(module) : relative(home, module),
        ),
    );
    const encode = (text = "") => new TextEncoder().encode(text);
    return new Map([
      [join(home, mapName), encode(map)],
      ...Array.from(new Set(files), (file): [string, Uint8Array] => [
        join(home, this.#placeOf(file)),
        isRemote(file) ? encode(cachedText(file)) : Deno.readFileSync(file),
      ]),
    ]);
  }

  #importMap(importers: readonly string[], urlOf: (module: string) => string): string {
    const scopes = importers.flatMap((importer) => {
      const imports = [...this.#graph.modules.get(importer) ?? []].filter(needsMapping).map((
        [specifier, { module, external }],
      ) => [
        specifier,
        module !== undefined
          ? urlOf(module)
          : external === "zod"
          ? `npm:zod@${zodVersion}`
          : external,
      ]);
      return imports.length === 0 ? [] : [[urlOf(importer), Object.fromEntries(imports)]];
    });
    const text = JSON.stringify({ scopes: Object.fromEntries(scopes) }, undefined, 2);
    return `// Made by Ovid: what each import meant in the project.\n${text}\n`;
  }

  #packaged(): string[] {
    const { modules, resolver } = this.#graph;
    return modules.keys().filter((module) => resolver.isPackaged(module)).toArray();
  }

  #folderOf(module: string): string | undefined {
    return isRemote(module) ? undefined : this.#graph.resolver.packageFolder(module);
  }

  /** The new path of a package's file, below node_modules. */
  #placeOf(file: string): string {
    const folder = this.#folderOf(file);
    if (folder === undefined) {
      return decodeURIComponent(new URL(file).hostname + new URL(file).pathname);
    }
    return join(this.#names.get(folder) ?? "", relative(folder, file));
  }
}

function pathUrl(path: string): string {
  return `./${
    path.split(SEPARATOR).map((part) => encodeURI(part).replaceAll(/[#?]/g, encodeURIComponent))
      .join("/")
  }`;
}

function filesOfPackage(folder: string): string[] {
  return Array.from(Deno.readDirSync(folder)).flatMap(({ name, isDirectory, isFile }) => {
    const path = join(folder, name);
    // Skip backups: a workspace package is a folder in which the user works, and may contain some.
    if (isFile) return backupOf(path) !== undefined || isBackupMarker(path) ? [] : [path];
    return isDirectory && name !== "node_modules" ? filesOfPackage(path) : [];
  });
}

/** The paths that a module's tsconfig.json needs: its files, and the packages that it extends. */
function placesOfTsconfig(projects: Projects, module: string): string[] {
  const { files = [], packages = [] } = projects.tsconfig(module) ?? {};
  const folders = packages.flatMap(({ file, name }) =>
    projects.installed(parseRequest(name)?.name ?? name, file) ?? []
  );
  // The folder may be only a link to the package.
  const manifests = folders.map((folder) => join(realPath(folder), "package.json"));
  return [
    ...[...files, ...manifests].filter((file) => projects.read(file) !== undefined),
    ...folders.map((folder) => folder.replace(/(\/node_modules)\/.*/, "$1")),
  ];
}

/**
 * What a container must mount to find the packages where they are: files and folders of projects,
 * and of Deno's cache.
 */
export function placesOfPackages(graph: ImportGraph): { project: string[]; cached: string[] } {
  const { modules, resolver } = graph;
  const { projects } = resolver;
  // A tsconfig.json may be in a mounted folder, and is refused without the files that it extends.
  const configured = ownModules(graph).filter((module) =>
    resolver.optionsOf(module).configs.length || (projects.tsconfig(module)?.files.length ?? 0) > 1
  );
  const project = new Set(configured.flatMap((module) => placesOfTsconfig(projects, module)));
  for (const [file] of mainsOf(graph)) project.add(file);
  if (!needsProject(graph)) return { project: [...project], cached: [] };
  const cached = new Set<string>();
  for (const [module, imports] of modules) {
    if (isRemote(module)) cached.add(dirname(cachedFile(module)));
    else if (resolver.isCached(module)) cached.add(resolver.packageFolder(module) ?? module);
    else if (isInstalled(module)) project.add(module.replace(/(\/node_modules)\/.*/, "$1"));
    else {
      const nearest = (name: string) => projects.above(module, name).slice(0, 1);
      for (const file of [...nearest("package.json"), ...nearest("deno.lock")]) project.add(file);
      const aliases = projects.tsconfig(module);
      if (aliases?.paths.size || aliases?.baseUrl) {
        for (const place of placesOfTsconfig(projects, module)) project.add(place);
      }
      for (const [specifier] of imports.entries().filter(needsMapping)) {
        const mapping = projects.map(specifier, module);
        if (mapping !== undefined) project.add(mapping.config).add(mapping.file);
        // Mount the node_modules that names the package too, since it may hold only a link to the
        // real folder.
        const folder = projects.installed(
          parseRequest(mapping?.target ?? specifier)?.name ?? specifier,
          module,
        );
        if (folder !== undefined) project.add(folder.replace(/(\/node_modules)\/.*/, "$1"));
      }
    }
  }
  return { project: [...project], cached: [...cached] };
}
