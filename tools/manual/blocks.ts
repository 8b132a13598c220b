// Lets the gate check the types of the manual's blocks that are marked `ts ignore`. Deno skips those: they are fragments, or
// import the reader's own files, or would call a server if they ran. Each becomes a module here, with what contexts.ts says
// that it leaves out. A block that is quoted from an example is checked there.

import { join, toFileUrl } from "@std/path";
import { ROOT } from "../files.ts";
import { contexts, hole, readerFiles } from "./contexts.ts";

/** tests/e2e/course/guide_test.ts compares the blocks of the guide with its programs. */
const isManual = (path: string): boolean => /^docs\/(?!teaching\/guide\/).*\.md$/.test(path);

const withoutSpace = (text: string): string => text.replaceAll(/\s/g, "");

/**
 * The modules of a page by their names. A block that begins with a comment such as `// order.ts` has that name, and any
 * other is named after its line.
 *
 * @param isQuoted Whether an example has this code.
 */
export function modulesOf(
  path: string,
  page: string,
  isQuoted: (code: string) => boolean,
): Map<string, string> {
  const modules = new Map<string, string>();
  for (
    const { 1: ignore, 2: code = "", index } of page.matchAll(
      /^ *```ts( ignore)?\n *(.*?)^ *```$/gms,
    )
  ) {
    const name = /^\/\/ (\w+\.ts)\n/.exec(code)?.[1];
    if (name === undefined && (ignore === undefined || isQuoted(code))) continue;
    const [, context = hole] = Object.entries(contexts[path] ?? {}).find(([start]) =>
      code.startsWith(start)
    ) ?? [];
    const line = page.slice(0, index).split("\n").length;
    modules.set(name ?? `line_${line}.ts`, context.replace(hole, () => `\n${code}`));
  }
  return modules;
}

/** Writes the modules of all pages among the project's `files` below `folder`, and returns their paths. */
export function writeModules(files: readonly string[], folder: string): string[] {
  const read = (path: string) => Deno.readTextFileSync(join(ROOT, path));
  const examples = files.filter((path) => /^examples\/.*\.ts$/.test(path)).map(read).map(
    withoutSpace,
  );
  const isQuoted = (code: string) => examples.some((text) => text.includes(withoutSpace(code)));
  return files.filter(isManual).flatMap((path) => {
    const modules = modulesOf(path, read(path), isQuoted);
    return Array.from(modules, ([name, text]) => {
      const linked = text.replaceAll(/(?<=from ")[^"]+/g, (specifier) => {
        const file = modules.has(specifier.slice(2)) ? undefined : readerFiles[specifier];
        return file === undefined ? specifier : toFileUrl(join(ROOT, file)).href;
      });
      Deno.mkdirSync(join(folder, path), { recursive: true });
      Deno.writeTextFileSync(join(folder, path, name), linked);
      return join(folder, path, name);
    });
  });
}
