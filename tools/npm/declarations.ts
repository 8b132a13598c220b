// Writes the types of entry points, for programs that do not have the project's sources.

import { dirname, join } from "@std/path";
import ts from "typescript";
import { ROOT } from "../files.ts";
import { packageFolders } from "../binary/packages.ts";

/** The compiler's view of the modules that `entries` load. It can emit their declarations. */
export async function openProgram(
  entries: readonly string[],
  options: ts.CompilerOptions,
): Promise<ts.Program> {
  const paths: Record<string, string[]> = {};
  for (const [name, folder] of await packageFolders(entries)) {
    paths[name] = [folder];
    paths[`${name}/*`] = [`${folder}/*`];
  }
  return ts.createProgram([...entries, "tools/std.d.ts"].map((path) => join(ROOT, path)), {
    target: ts.ScriptTarget.ESNext,
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    allowImportingTsExtensions: true,
    lib: ["lib.esnext.d.ts", "lib.dom.d.ts"],
    types: [],
    paths,
    strict: true,
    exactOptionalPropertyTypes: true,
    declaration: true,
    ...options,
  });
}

/** Names the neighbours of a module by what was made of them: `./id.ts` becomes `./id.js`. */
function renameImports(text: string): string {
  return text.replaceAll(/(\b(?:from|import)[ (]*"\.[^"\n]*)\.ts"/g, '$1.js"');
}

/** A program for {@linkcode declarationFiles}. */
export function openForDeclarations(entries: readonly string[]): Promise<ts.Program> {
  // The gate checks the sources. Checking them again, or emitting all modules, would be most of the time of an install.
  return openProgram(entries, {
    emitDeclarationOnly: true,
    noCheck: true,
    outDir: ROOT,
    rootDir: ROOT,
  });
}

/** The declarations of `entries` and of all modules that these mention, by their paths. They import only zod. */
export function declarationFiles(
  program: ts.Program,
  entries: readonly string[],
): Map<string, string> {
  const needed = new Map<string, string>();
  const add = (path: string) => {
    const source = program.getSourceFile(join(ROOT, path.replace(/\.d\.ts$/, ".ts")));
    if (source === undefined || needed.has(path)) return;
    let text = "";
    program.emit(source, (_, emitted) => text = renameImports(emitted));
    if (text === "") throw new Error(`Cannot write the types of ${source.fileName}`);
    // A project for Node does not have the types of Deno. These then count as `any`.
    needed.set(path, text.replaceAll(/^(?!\s*\/?\*).*\bDeno\.[A-Z]/gm, "// @ts-ignore\n$&"));
    for (const { fileName } of ts.preProcessFile(text).importedFiles) {
      add(join(dirname(path), fileName.replace(/\.js$/, ".d.ts")));
    }
  };
  for (const entry of entries) add(entry.replace(/\.ts$/, ".d.ts"));
  return needed;
}
