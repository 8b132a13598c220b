// The files of a project that `docker build` can copy into an image.

import { globToRegExp, join, normalize } from "@std/path";
import { exists, foldersAbove } from "../../box/if_there.ts";
import { textOf } from "./dockerfile.ts";

/** A line of an ignore file. The last rule that matches a file or one of its folders wins. */
interface Rule {
  readonly keeps: boolean;
  readonly pattern: RegExp;
}

/** The ignore file that Docker reads for the Dockerfile in `folder`. It may be missing. */
export function ignoreFileOf(folder: string): string {
  const own = join(folder, "Dockerfile.dockerignore");
  return exists(own) ? own : join(folder, ".dockerignore");
}

function rulesOf(folder: string): Rule[] {
  return textOf(ignoreFileOf(folder)).split("\n").map((line) => line.trim())
    .filter((line) => line !== "" && !line.startsWith("#")).map((line) => ({
      keeps: line.startsWith("!"),
      pattern: globToRegExp(normalize(line.replace(/^!/, "")).replaceAll(/^\/|\/$/g, "")),
    }));
}

/** Whether a build in `folder` would get a file with this relative path. */
export function isInContext(folder: string, file: string): boolean {
  const paths = [file, ...foldersAbove(file).slice(0, -1)];
  return rulesOf(folder).findLast(({ pattern }) => paths.some((path) => pattern.test(path)))
    ?.keeps ?? true;
}

/** The files below `folder` that its ignore file does not exclude, sorted. */
export function buildContext(folder: string): string[] {
  const rules = rulesOf(folder);
  const lastKeeping = rules.findLastIndex(({ keeps }) => keeps);
  const visit = (below: string, inherited: number): string[] =>
    Array.from(Deno.readDirSync(join(folder, below))).flatMap((entry) => {
      const path = join(below, entry.name);
      const last = Math.max(inherited, rules.findLastIndex(({ pattern }) => pattern.test(path)));
      const isKept = rules[last]?.keeps ?? true;
      if (entry.isDirectory) return isKept || last < lastKeeping ? visit(path, last) : [];
      return isKept && (entry.isFile || entry.isSymlink) ? [path] : [];
    });
  return visit(".", -1).sort();
}
