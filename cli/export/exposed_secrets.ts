// Finds the secrets that the user's own Dockerfile could copy into an image.

import { dirname, join, relative, resolve } from "@std/path";
import { realOf } from "../../admin/folders.ts";
import { exists, foldersAbove, namesIn } from "../../box/if_there.ts";
import { slashed } from "../../box/system.ts";
import { unlessThrown } from "../../core/error.ts";
import { ignoreFileOf, isInContext } from "./build_context.ts";

/** The files that show that images are built in a folder. The Dockerfile itself may be elsewhere. */
const buildFile = /^(Docker|Container)file(\.|$)|\.Dockerfile$|^\.dockerignore$/;

/** The lines that an ignore file lacks. */
export interface MissingRules {
  readonly ignoreFile: string;
  readonly rules: readonly string[];
}

/** A file that no image may have. It need not exist yet. */
export interface Secret {
  readonly file: string;
  /** The folder to exclude in its place. */
  readonly folder?: string;
}

/** The folders of a grid's project, from its own up to the root of its repository or its outermost package. */
function projectFolders(gridFile: string): string[] {
  const folders = foldersAbove(gridFile);
  const has = (name: string) => (folder: string) => unlessThrown(() => exists(join(folder, name)));
  const root = folders.findIndex(has(".git"));
  return folders.slice(
    0,
    Math.max(0, root >= 0 ? root : folders.findLastIndex(has("package.json"))) + 1,
  );
}

/** A path without links in its folders. It need not exist. */
function real(path: string): string {
  const above = dirname(path);
  return above === path
    ? path
    : join(exists(above) ? realOf(above) : real(above), relative(above, path));
}

/** The folders of a grid's project in which images are built. */
export function buildFolders(gridFile: string): string[] {
  return projectFolders(real(resolve(gridFile))).filter((folder) =>
    unlessThrown(() => namesIn(folder))?.some((name) => buildFile.test(name))
  );
}

/** What each build in the project of a grid must exclude, to keep out `secrets`. */
export function missingRules(gridFile: string, secrets: readonly Secret[]): MissingRules[] {
  return buildFolders(gridFile).flatMap((context) => {
    const within = (path: string) => slashed(relative(context, real(resolve(path))));
    const rules = secrets
      .filter(({ file }) => !within(file).startsWith("../") && isInContext(context, within(file)))
      .map(({ file, folder = file }) => within(folder));
    return rules.length === 0
      ? []
      : [{ ignoreFile: ignoreFileOf(context), rules: [...new Set(rules)] }];
  });
}

/** The step that is left to the user, as a sentence without its full stop. */
export function describeMissing({ ignoreFile, rules }: MissingRules): string {
  const lines = rules.map((rule) => JSON.stringify(rule)).join(", ");
  const noun = rules.length === 1 ? "line" : "lines";
  return `Add the ${noun} ${lines} at the end of ${relative(Deno.cwd(), ignoreFile)}`;
}
