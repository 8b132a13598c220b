// Instruments a module with probes that record which of its lines run. V8's precise coverage would
// need no probes, but it slows the whole simulator, and it has one set of counts, which a test
// runner's coverage needs for itself.

import { parse } from "@babel/parser";
import type { Node } from "@babel/types";
import { decode, encode, type SourceMapSegment } from "@jridgewell/sourcemap-codec";
import { dirname, fromFileUrl, resolve, toFileUrl } from "@std/path";
import type { Script } from "../../../box/plugins/rewriter.ts";
import { type CoverageProbe, findProbes } from "./probes.ts";

/** A place in a user's file. Lines count from 1. */
export interface SourcePosition {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** The place of a probe in the user's file. */
export interface Site extends SourcePosition {
  /** Identifies the function that has this site, within its module. */
  readonly owner: number;
}

/** A module with its probes. */
export interface Instrumented {
  readonly code: string;
  /** The source map, which gives errors the same lines and columns as without probes. */
  readonly map: string;
  readonly sites: readonly Site[];
  /** The specifiers of its static imports. */
  readonly imports: readonly string[];
}

interface SourceMap {
  readonly sources: readonly string[];
  readonly mappings: string;
}

interface Insertion {
  readonly index: number;
  readonly line: number;
  readonly column: number;
  readonly text: string;
}

/**
 * @param noteOf Returns the expression that records a hit of the site with this index. It has no
 * comma and no semicolon.
 * @throws {SyntaxError} if the code is no ES module.
 */
export function instrument(script: Script, noteOf: (index: number) => string): Instrumented {
  const { file, code } = script;
  const { program } = parse(code, { sourceType: "module", attachComment: false });
  const map: SourceMap = script.map === undefined ? identityMap(script) : JSON.parse(script.map);
  const lines = decode(map.mappings);
  const files = map.sources.map((source) =>
    source.startsWith("file:") ? fromFileUrl(source) : resolve(dirname(file), source)
  );
  const placeOf = (node: Node): SourcePosition | undefined => {
    const { line = 0, column = 0 } = node.loc?.start ?? {};
    const all = lines[line - 1] ?? [];
    const [, source = -1, ownLine = 0, ownColumn = 0] = all.find(([at]) => at >= column) ??
      all.at(-1) ?? [];
    const own = files[source];
    return own === undefined ? undefined : { file: own, line: ownLine + 1, column: ownColumn };
  };
  const sites: Site[] = [];
  const starts: Insertion[] = [];
  const ends: Insertion[] = [];
  for (const probe of findProbes(program)) {
    const { node, owner, left } = probe;
    // Skip code that the compiler generated, which has no place in the source.
    const place = placeOf(node);
    if (place === undefined || (left && placeOf(left)?.line === place.line) || !node.loc) continue;
    const [before, after] = wrapping(probe, noteOf(sites.length));
    sites.push({ ...place, owner: owner.start ?? 0 });
    starts.push({ ...node.loc.start, text: before });
    ends.push({ ...node.loc.end, text: after });
  }
  // At one index, inner nodes end before outer ones, and then the next ones begin.
  const insertions = [...ends.reverse(), ...starts].sort((a, b) => a.index - b.index);
  return {
    code: inserted(code, insertions),
    map: JSON.stringify({ ...map, mappings: encode(shifted(lines, insertions)) }),
    sites,
    imports: program.body.flatMap((each) =>
      "source" in each && each.source ? [each.source.value] : []
    ),
  };
}

/** Begins each insertion. None ends with a comment, since the text of a function may end there. */
const mark = "/*ovid:probe*/";
const insertion = /\/\*ovid:probe\*\/(?:[)}]|[^,;]*[,;])/g;

function wrapping({ kind }: CoverageProbe, note: string): [before: string, after: string] {
  if (kind === "expression") return [`${mark}(${note},`, `${mark})`];
  return kind === "body" ? [`${mark}{${note};`, `${mark}}`] : [`${mark}${note};`, ""];
}

/** The text of an instrumented function or module, exactly as it was without probes. */
export const withoutProbes = (code: string): string => code.replaceAll(insertion, "");

function inserted(code: string, insertions: readonly Insertion[]): string {
  const parts = insertions.map(({ index, text }, at) =>
    code.slice(insertions[at - 1]?.index ?? 0, index) + text
  );
  return parts.join("") + code.slice(insertions.at(-1)?.index ?? 0);
}

function shifted(
  lines: readonly (readonly SourceMapSegment[])[],
  insertions: readonly Insertion[],
): SourceMapSegment[][] {
  const byLine = Map.groupBy(insertions, ({ line }) => line - 1);
  return lines.map((segments, line) =>
    segments.map((segment) => {
      const moved: SourceMapSegment = [...segment];
      for (const { column, text } of byLine.get(line) ?? []) {
        if (column <= segment[0]) moved[0] += text.length;
      }
      return moved;
    })
  );
}

/** The source map of a file that is not compiled: each token maps to itself. */
function identityMap({ file, code }: Script): SourceMap {
  const lines = code.split(/\r\n|[\n\r\u2028\u2029]/).map((text, line) =>
    Array.from(text.matchAll(/\w+|\S/g), ({ index }): SourceMapSegment => [index, 0, line, index])
  );
  const map = { version: 3, names: [], sources: [toFileUrl(file).href], mappings: encode(lines) };
  return map;
}
