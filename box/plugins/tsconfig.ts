// Reads the aliases of a tsconfig.json: its `paths` and `baseUrl`, with what it `extends`.

import { dirname, join, resolve } from "@std/path";
import { fieldsOf } from "../../core/data/record.ts";
import { isFolder } from "../if_there.ts";

/** The files of a project. */
export interface ConfigReader {
  read(file: string): Readonly<Record<string, unknown>> | undefined;
  installed(name: string, importer: string): string | undefined;
}

/** What a tsconfig.json says about imports. All paths are absolute. */
export interface Aliases {
  /** Each pattern, such as `@lib/*`, and the places to try for it. */
  readonly paths: ReadonlyMap<string, readonly string[]>;
  readonly baseUrl: string | undefined;
  /** The tsconfig.json, and the files that it extends. */
  readonly files: readonly string[];
}

/** The aliases of the file `config`. */
export function readAliases(config: string, reader: ConfigReader): Aliases {
  const files = withExtended(config, reader);
  const option = (name: string) =>
    files.map((file) => ({
      folder: dirname(file),
      value: fieldsOf(reader.read(file)?.compilerOptions)[name],
    })).find(({ value }) => value !== undefined) ?? { folder: "", value: undefined };
  const at = (folder: string, path: unknown) =>
    resolve(folder, String(path).replace("${configDir}", () => dirname(config)));
  const base = option("baseUrl");
  const baseUrl = typeof base.value === "string" ? at(base.folder, base.value) : undefined;
  const { folder, value } = option("paths");
  const paths = new Map(
    Object.entries(fieldsOf(value)).map(([pattern, targets]) => [
      pattern,
      [targets].flat().map((target) => at(baseUrl ?? folder, target)),
    ]),
  );
  return { paths, baseUrl, files };
}

/** The pattern that fits a specifier best, and its places: an exact one, or else that with the longest prefix. */
export function matchAlias(
  specifier: string,
  { paths }: Aliases,
): { pattern: string; places: readonly string[] } | undefined {
  const exact = paths.get(specifier);
  if (exact !== undefined) return { pattern: specifier, places: exact };
  for (const [pattern, places] of [...paths].sort(([a], [b]) => b.indexOf("*") - a.indexOf("*"))) {
    const expression = new RegExp(`^${pattern.split("*", 2).map(RegExp.escape).join("(.*)")}$`);
    const [, rest] = expression.exec(specifier) ?? [];
    if (rest === undefined) continue;
    return { pattern, places: places.map((place) => resolve(place.replace("*", () => rest))) };
  }
}

/** A file and those that it extends. Earlier ones override later ones. */
function withExtended(file: string, reader: ConfigReader, seen = new Set<string>()): string[] {
  if (seen.has(file)) return [];
  seen.add(file);
  const bases = [reader.read(file)?.extends ?? []].flat().reverse()
    .flatMap((name) => findExtended(String(name), file, reader) ?? []);
  return [file, ...bases.flatMap((base) => withExtended(base, reader, seen))];
}

function findExtended(name: string, file: string, reader: ConfigReader): string | undefined {
  const [, packageName, subpath = name] = /^((?:@[^/]+\/)?[^./][^/]*)\/?(.*)/.exec(name) ?? [];
  const folder = packageName === undefined ? dirname(file) : reader.installed(packageName, file);
  if (folder === undefined) return undefined;
  const path = resolve(folder, subpath);
  return isFolder(path)
    ? join(path, "tsconfig.json")
    : path.replace(/(\.jsonc?)?$/, (end: string) => end || ".json");
}
