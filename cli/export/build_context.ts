// The files of a project that `docker build` can copy into an image.

import dockerignore from "@balena/dockerignore";
import { join } from "@std/path";
import { exists } from "../../box/if_there.ts";
import { textOf } from "./dockerfile.ts";

/** The ignore file that Docker reads for the Dockerfile in `folder`. It may be missing. */
export function ignoreFileOf(folder: string): string {
  const own = join(folder, "Dockerfile.dockerignore");
  return exists(own) ? own : join(folder, ".dockerignore");
}

const rulesOf = (folder: string): string[] => textOf(ignoreFileOf(folder)).split("\n");

/** A test of whether these lines of an ignore file let a relative path into the context. */
function filterOf(rules: readonly string[]): (path: string) => boolean {
  // Docker takes `+()|{}` literally, but the library would read them as a regular expression.
  const literal = rules.map((rule) =>
    rule.replaceAll(/\\.|\[[^\]]*\]|([+()|{}])/g, (text, sign) => sign ? `[${sign}]` : text)
  );
  return dockerignore.default({ ignorecase: false }).add(literal).createFilter();
}

/** Whether a build in `folder` would get a file with this relative path. */
export function isInContext(folder: string, file: string): boolean {
  return filterOf(rulesOf(folder))(file);
}

/** The files below `folder` that its ignore file does not exclude, sorted. */
export function buildContext(folder: string): string[] {
  const rules = rulesOf(folder);
  const isKept = filterOf(rules);
  // A folder that a rule after the last exception excludes is not read: it may be node_modules.
  const mayHaveKept = filterOf(rules.slice(rules.findLastIndex((rule) => /^\s*!/.test(rule)) + 1));
  const visit = (below: string): string[] =>
    Array.from(Deno.readDirSync(join(folder, below))).flatMap((entry) => {
      const path = join(below, entry.name);
      if (entry.isDirectory) return mayHaveKept(path) ? visit(path) : [];
      return (entry.isFile || entry.isSymlink) && isKept(path) ? [path] : [];
    });
  return visit(".").sort();
}
