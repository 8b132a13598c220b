// The errors for code that is written for zod 4, as the manual's is, in a project that has zod 3.

import { ownFiles } from "./own_files.ts";
import { Projects } from "./project.ts";

/** The schemas and functions that only zod 4 has. */
const namesOfZod4 = `base64 base64url cidrv4 cidrv6 codec config cuid cuid2 e164 email emoji file
  flattenError float32 float64 formatError fromJSONSchema guid hash hex hostname httpUrl int int32
  int64 ipv4 ipv6 iso json jwt keyof ksuid looseObject looseRecord nanoid nullish partialRecord pipe
  prettifyError readonly registry stringbool stringFormat templateLiteral toJSONSchema transform
  treeifyError uint32 uint64 ulid url uuid uuidv4 uuidv6 uuidv7 xid xor`.split(/\s+/);

// zod 3 accepts a list of literals, and then refuses every value.
const callOfZod4 = new RegExp(
  `(?<![\\w$.])z\\.(?:(?:${namesOfZod4.join("|")})(?:\\.\\w+)?\\(|literal\\(\\s*\\[)`,
);
const comment = /(?<=^|\s)(?:\/\/.*|\/\*[^]*?\*\/)/g;

const stepFor = (version: string): string =>
  `"zod" is the project's zod ${version}, so import "zod/v4" for the functions of zod 4`;

/**
 * Why a file's text cannot run with this version of zod, if it calls a function of zod 4. Such a
 * call may be in a handler or an activity, and would then fail long after the start.
 */
export function zodMismatch(text: string, version: string): string | undefined {
  if (!version.startsWith("3.")) return undefined;
  const [call] = callOfZod4.exec(text.replaceAll(comment, "")) ?? [];
  return call && `the file calls ${call.replace(/\s*\[$/, "[...]")}), but ${stepFor(version)}`;
}

/** How a module fails that lacks a function of zod 4, or has a zod without Standard Schema (before 3.24). */
const failureByZod = /is not a (?:function|schema)|neither a schema|needs durable|'zod' does not/;

/** What to add to the reason why a module does not load, if the project's zod 3 may be its cause. */
export function zodAdvice(why: string, file: string): string | undefined {
  const projects = new Projects();
  const folder = failureByZod.test(why) && projects.installed("zod", file);
  const version = folder ? String(projects.manifest(folder).version) : "";
  const isUsed = version.startsWith("3.") && projects.mayHaveOwnZod(file) &&
    ownFiles(file).values().some(({ imports }) => imports.has("zod"));
  return isUsed ? stepFor(version) : undefined;
}
