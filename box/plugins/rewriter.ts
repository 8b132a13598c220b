// Lets a caller change the JavaScript of the user's modules between their compilation and their run.

import type { LoadHookSync } from "node:module";
import { fromFileUrl } from "@std/path";
import { textOf } from "./shortcut.ts";

/** A user's module, compiled to JavaScript. */
export interface Script {
  /** The module's own file, absolute. */
  readonly file: string;
  readonly code: string;
  /** Its source map, as JSON; undefined if `code` is the text of the file. */
  readonly map?: string | undefined;
  /** The user's files that it imports, if its code no longer names them. */
  readonly imports?: readonly string[];
}

/** The code to run in place of a script, and its source map. */
export interface Rewritten {
  readonly code: string;
  readonly map: string;
}

/** Changes modules before they run. */
export interface Rewriter {
  /** Whether a rewritten module imports this file, which is then rewritten too. */
  wants(file: string): boolean;
  /** Returns undefined to leave the module as it is. */
  rewrite(script: Script): Rewritten | undefined;
  /** Is told that a file runs as it is, with all that it imports. */
  skip(file: string, why: string): void;
}

const inlineMap = /\n\/\/# sourceMappingURL=data:application\/json;base64,([\w+/=]*)\s*$/;

/** A load hook of the runtime that rewrites `first`, and the user's files that it imports. They keep their URLs. */
export function rewritingHook(first: string, rewriter: Rewriter): LoadHookSync {
  return (url, context, next) => {
    const loaded = next(url, context);
    const isScript = url.startsWith("file:") && context.importAttributes?.type === undefined;
    const file = isScript ? fromFileUrl(url) : undefined;
    if (file === undefined || (file !== first && !rewriter.wants(file))) return loaded;
    const code = typeof loaded.source === "string" ? loaded.source : textOf(file);
    const rewritten = code === undefined ? undefined : rewriter.rewrite(scriptOf(file, code));
    if (rewritten === undefined) return loaded;
    return { format: "module", source: withInlineMap(rewritten), shortCircuit: true };
  };
}

/** The script of a file's compiled code, which may end with its source map. */
export function scriptOf(file: string, code: string): Script {
  const [comment, encoded] = inlineMap.exec(code) ?? [];
  if (comment === undefined || encoded === undefined) return { file, code };
  const map = new TextDecoder().decode(Uint8Array.fromBase64(encoded));
  return { file, code: code.slice(0, -comment.length), map };
}

/** Code with its source map in a last comment. */
function withInlineMap({ code, map }: Rewritten): string {
  const encoded = new TextEncoder().encode(map).toBase64();
  return `${code}\n//# sourceMappingURL=data:application/json;base64,${encoded}`;
}

/** Why a module is left as it is, if {@linkcode isUnderCoverage}. */
export const underCoverage = "Deno is measuring coverage itself";

/** Whether this is a process of `deno test --coverage`, which sets a variable. */
export function isUnderCoverage(): boolean {
  const variable = "DENO_COVERAGE_DIR";
  return Deno.permissions.querySync({ name: "env", variable }).state === "granted" &&
    Boolean(Deno.env.get(variable));
}
