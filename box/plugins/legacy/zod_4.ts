// Finds the files that were written for Ovid's zod 4, in a project that has zod 3. The release 3777d019 gave every plugin
// Ovid's zod, 8cd9f530 gave it the project's, and the plugins of both must load. Only the text is searched, since
// bundles for sandboxes and exports are made without running anything.

import { dirname, join } from "@std/path";
import { isScript, ownFiles } from "../own_files.ts";

/** The names of zod 3.25 that begin with a small letter, with those of types. */
const namesOfZod3 = new Set(
  `addIssueToContext any array arrayOutputType baseObjectInputType baseObjectOutputType bigint boolean coerce custom
  date datetimeRegex default defaultErrorMap deoptional discriminatedUnion effect enum function getErrorMap
  getParsedType infer inferFlattenedErrors inferFormattedError input instanceof intersection isAborted isAsync isDirty
  isValid late lazy literal makeIssue map mergeTypes nan nativeEnum never noUnrecognized null nullable number object
  objectInputType objectOutputType objectUtil oboolean onumber optional ostring output pipeline preprocess promise
  quotelessJson record set setErrorMap strictObject string symbol transformer tuple typecast typeToFlattenedError
  undefined union unknown util void z`.split(/\s+/),
);
const methodOfZod4 =
  /\.(?:prefault|nonoptional|exactOptional|safeExtend|uuidv[467])\(|\.meta\(\s*\{|\.literal\(\s*\[|\)\s*\.(?:check|overwrite|loose|ipv[46]|guid|lowercase|uppercase)\(/;
const definitionCall = /\bdefine(?:Agent|Workflow)(?:\s*[(<]|\s+as\s)/;
const zodImport = /\bimport\s+(?!type\b)([\w\s{},*$]+?)from\s*["']zod["']/g;
const comment = /(?<=^|\s)(?:\/\/.*|\/\*[^]*?\*\/)/g;

/**
 * The files that need zod 4, among `first`, its neighbours, and what these import. Schemas of two versions do not mix,
 * so all files of a plugin get the same one, and so do plugins that share a file of schemas.
 *
 * @param version The project's zod, such as `3.23.8`.
 */
export function filesForZod4(first: string, version: string): Set<string> {
  const plugins = [first, ...agentsBeside(first)].map((file) =>
    [...ownFiles(file)].flatMap(([file, { text, imports }]) =>
      imports.has("zod") || (isScript(file) && definitionCall.test(text))
        ? [{ file, text: text.replaceAll(comment, "") }]
        : []
    )
  );
  // Before 3.24, zod had no Standard Schema, so no agent can have been defined with it.
  const isTooOld = Number(version.split(".")[1]) < 24;
  const needsZod4 = (text: string) => usesZod4(text) || (isTooOld && definitionCall.test(text));
  const found = new Set(plugins.flat().flatMap(({ file, text }) => needsZod4(text) ? [file] : []));
  for (const each of found) {
    const users = plugins.filter((files) => files.some(({ file }) => file === each));
    for (const { file } of users.flat()) found.add(file);
  }
  return found;
}

function agentsBeside(file: string): string[] {
  try {
    return Array.from(Deno.readDirSync(dirname(file)))
      .filter(({ name, isFile }) => isFile && /(?<![._]test)\.m?[jt]s$/.test(name))
      .map(({ name }) => join(dirname(file), name))
      .filter((path) => definitionCall.test(Deno.readTextFileSync(path)));
  } catch {
    return [];
  }
}

function usesZod4(text: string): boolean {
  const isNew = (name = "") => /^[a-z]/.test(name) && !namesOfZod3.has(name);
  return Array.from(text.matchAll(zodImport)).some(([, clause = ""]) => {
    const named = /\{([^}]*)/.exec(clause)?.[1]?.split(",").map((item) => item.trim()) ?? [];
    const [, local = "z"] = /(?:^|(?:\*|\bz)\s*as\s+)([\w$]+)/.exec(clause) ?? [];
    const members = new RegExp(`(?<![\\w$.])${RegExp.escape(local)}\\s*\\.(\\w+)[.(]`, "g");
    return named.some((item) => !item.startsWith("type ") && isNew(item.split(/\s/)[0])) ||
      Array.from(text.matchAll(members)).some(([, name]) => isNew(name)) ||
      methodOfZod4.test(text);
  });
}
