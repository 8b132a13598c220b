// Runs the user's TypeScript in Node, in place of sim/simulate/user_modules.ts. Each of the user's files is compiled to a
// module in a new temporary folder. So all modules of one search share what they import, as in Deno, and the next search
// sees every edit, although Node never reads a module twice. Packages are imported where they are.

import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { createRequire, SourceMap } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import process from "node:process";
import { fileURLToPath, pathToFileURL } from "node:url";
import type * as esbuild from "esbuild";
import { exists } from "../../../box/if_there.ts";
import { packageManagerIn } from "../../../box/package_manager.ts";
import { describeBuildError } from "../../../box/plugins/bundled_imports.ts";
import { isTypeScript } from "../../../box/plugins/compile/plain.ts";
import { loadCompiled } from "../../../box/plugins/compile/transform.ts";
import { optionalExport } from "../../../box/plugins/compile/type_exports.ts";
import { isInstalled } from "../../../box/plugins/project.ts";
import { Resolver } from "../../../box/plugins/resolver.ts";
import type { Rewriter } from "../../../box/plugins/rewriter.ts";
import { messageOf } from "../../../core/error.ts";
import type { UserModules } from "../../../sim/simulate/user_modules.ts";
import { CLIENT, ESBUILD, NODE_MODULES } from "./modules.ts";

export function openUserModules(_needsLines?: boolean): UserModules {
  return new CompiledModules();
}

class CompiledModules implements UserModules {
  readonly #folder = realpathSync(mkdtempSync(join(tmpdir(), "ovid-modules-")));
  /** The user's files. The module of each is named after its index. */
  readonly #files: string[] = [];
  readonly #compiled = new Map<string, Promise<{ imports: string[]; map: string }>>();
  readonly #resolver = new Resolver();
  readonly #maps = new Map<string, string>();

  get commandNote(): string {
    return `In your project, put ${packageManagerIn(process.cwd()).exec} before ovid.`;
  }

  readonly importModule = async (
    path: string,
    rewriter?: Rewriter,
  ): Promise<{ default?: unknown }> => {
    const entry = realpathSync(path);
    const needed = new Set([entry]);
    for (const file of needed) {
      const compiled = this.#compiled.getOrInsertComputed(
        file,
        () => this.#compile(file, rewriter),
      );
      const { imports, map } = await compiled;
      this.#maps.set(file, map);
      for (const each of imports) needed.add(each);
    }
    try {
      return await import(/* @vite-ignore */ this.#urlOf(entry));
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      const stack = this.inOwnFiles(error.stack ?? "");
      throw Object.assign(new Error(this.inOwnFiles(error.message), { cause: error }), { stack });
    }
  };

  readonly inOwnFiles = (text: string): string => {
    const folders = [pathToFileURL(this.#folder).href, this.#folder].map(RegExp.escape).join("|");
    const place = new RegExp(`(${folders})[/\\\\](\\d+)\\.mjs(?::(\\d+):(\\d+))?`, "g");
    return text.replaceAll(place, (whole, folder: string, index, line, column) => {
      const file = this.#files[Number(index)];
      const map = this.#maps.get(file ?? "");
      if (file === undefined || map === undefined) return whole;
      const name = folder.startsWith("file:") ? pathToFileURL(file).href : file;
      if (line === undefined) return name;
      // Stack traces count from 1, source maps from 0.
      const found = new SourceMap(JSON.parse(map)).findEntry(line - 1, column - 1);
      return "originalLine" in found
        ? `${name}:${found.originalLine + 1}:${found.originalColumn + 1}`
        : name;
    });
  };

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #urlOf(file: string): string {
    if (!this.#files.includes(file)) this.#files.push(file);
    return pathToFileURL(join(this.#folder, `${this.#files.indexOf(file)}.mjs`)).href;
  }

  /** Writes the module of a file. Returns its source map, and the user's files that it imports. */
  async #compile(file: string, rewriter?: Rewriter): Promise<{ imports: string[]; map: string }> {
    const imports: string[] = [];
    const outfile = fileURLToPath(this.#urlOf(file));
    const urlOf = (own: string) => (imports.push(own), this.#urlOf(own));
    const { outputFiles } = await loadBundler().build({
      entryPoints: [file],
      outfile,
      absWorkingDir: dirname(file),
      bundle: true,
      write: false,
      format: "esm",
      platform: "node",
      target: `node${process.versions.node}`,
      sourcemap: "external",
      sourcesContent: false,
      define: {
        "import.meta.url": JSON.stringify(pathToFileURL(file).href),
        "import.meta.filename": JSON.stringify(file),
        "import.meta.dirname": JSON.stringify(dirname(file)),
      },
      // The plan of each file decides what applies of a tsconfig.json, as in a box.
      tsconfigRaw: {},
      keepNames: true,
      // The bundler leaves `require` to the module for all that it does not take in.
      banner: {
        js: `import { createRequire as ovid$createRequire } from "node:module";
const require = ovid$createRequire(${JSON.stringify(file)});`,
      },
      logLevel: "silent",
      plugins: [importsByUrl(this.#resolver, urlOf)],
    }).catch((error) => {
      throw new Error(describeBuildError(error, dirname(file)));
    });
    const text = (end: string) => outputFiles.find(({ path }) => path.endsWith(end))?.text ?? "";
    const built = JSON.parse(text(".map"));
    const sources = built.sources.map((source: string) => new URL(source, this.#urlOf(file)).href);
    const script = { file, code: text(".mjs"), map: JSON.stringify({ ...built, sources }) };
    const { code, map } = rewriter?.rewrite({ ...script, imports }) ?? script;
    await writeFile(outfile, code);
    return { imports, map };
  }
}

/** @param urlOf Where the module of a user's file will be. */
function importsByUrl(resolver: Resolver, urlOf: (file: string) => string): esbuild.Plugin {
  function place(specifier: string, importer: string, isData: boolean): esbuild.OnResolveResult {
    const optional = optionalExport(
      specifier,
      (from) => ({ url: place(from, importer, false).path ?? "" }),
    );
    if (optional !== undefined) {
      return { path: `data:text/javascript,${encodeURIComponent(optional)}`, external: true };
    }
    const { module, external } = resolver.resolve(specifier, importer, ["node", "import"]);
    if (external !== undefined) return { path: ownModule(external), external: true };
    if (resolver.isCached(module)) {
      throw new Error(
        `Cannot import ${JSON.stringify(specifier)} in Node: it is not in node_modules`,
      );
    }
    if (!exists(module)) throw new Error(`Cannot read ${module}: there is no such file`);
    // It becomes part of the module that imports it.
    const isTypedCommonJs = isTypeScript(module) && resolver.isCommonJs(module);
    if (isData || module.endsWith(".json") || isTypedCommonJs) return { path: module };
    const isPlain = resolver.isCommonJs(module) || (isInstalled(module) && /\.m?js$/.test(module));
    return {
      path: isPlain ? pathToFileURL(module).href : urlOf(realpathSync(module)),
      external: true,
    };
  }
  return {
    name: "imports by URL",
    setup(build) {
      build.onLoad({ filter: /./ }, ({ path, with: { type } }) => {
        const plan = type === undefined ? resolver.planFor(path) : undefined;
        return plan && loadCompiled(build, plan, plan.linkEdits);
      });
      build.onResolve({ filter: /./ }, ({ path, importer, kind, with: { type } }) => {
        try {
          if (kind === "entry-point") return { path };
          const found = place(path, importer, type !== undefined);
          return kind === "require-call" && found.external ? { path, external: true } : found;
        } catch (error) {
          return { errors: [{ text: messageOf(error), detail: error }] };
        }
      });
    },
  };
}

/** The URL of a module of Node, of this package, or of its zod. */
function ownModule(name: string): string {
  if (URL.canParse(name)) return name;
  const file = name === "ovid/client" ? CLIENT : NODE_MODULES.get(name);
  if (file !== undefined) return new URL(file, import.meta.url).href;
  // `require` also finds the packages of Yarn's Plug'n'Play.
  const manifest = createRequire(import.meta.url).resolve(`${name}/package.json`);
  return new URL("index.js", pathToFileURL(manifest)).href;
}

function loadBundler(): typeof esbuild {
  try {
    const require = createRequire(import.meta.url);
    require.resolve(`@esbuild/${process.platform}-${process.arch}/package.json`);
    return require(ESBUILD);
  } catch (error) {
    const advice = "install ovid again without --omit=optional";
    throw new Error(`Cannot find esbuild, which compiles it; ${advice}`, { cause: error });
  }
}
