// Tells a definition what its `index`, `search`, `queue.by` and `apply` depend on besides their own
// source: the files of its module, their packages, the environment variables that they name, and the time
// zone and locale. reach/ finds the part of those that each function can reach.

import { fromFileUrl, join } from "@std/path";
import { declarationOf } from "../../core/contract/activity.ts";
import type { AgentDefinition, IndexSource } from "../../core/contract/definition.ts";
import { isOwnIndex } from "../../core/contract/index_fields.ts";
import { withDerived } from "../../core/contract/own_parts.ts";
import { digestOf } from "../../core/data/digest.ts";
import { unlessThrown } from "../../core/error.ts";
import { foldersAbove, isFile, textOf } from "../if_there.ts";
import type { Analysis, Surroundings } from "./reach/analysis.ts";
import { readSources, type Sources } from "./sources.ts";

type Variables = Readonly<Record<string, string>>;

/** The code that a definition comes from. */
interface DefiningCode extends Pick<Sources, "file" | "files" | "manifests"> {
  /** Set if the definition is somewhere in a program, and not the default export of `file`. */
  readonly isProgram?: boolean;
}

const localeVariables = ["TZ", "LANG", "LC_ALL", "LC_MESSAGES"];

/** Only these files show the versions of the packages that other packages import. */
const lockFiles = ["package-lock.json", "pnpm-lock.yaml", "yarn.lock", "bun.lock", "deno.lock"];

/** The files of this program. It keeps running the code that it had at its start. */
let program: Promise<Sources | undefined> | undefined;

/** Adds the digests of their code to a definition that has `index`, `search`, `queue.by` or `apply`. */
export async function withSurroundings(
  definition: AgentDefinition,
  read: () => DefiningCode | Promise<DefiningCode>,
  env?: Variables,
): Promise<AgentDefinition> {
  const hasIndex = definition.index !== undefined && !isOwnIndex(definition);
  const queued = Object.keys(definition.activities ?? {}).flatMap((name) => {
    const by = declarationOf(definition, name)?.queue?.by;
    return by === undefined ? [] : [{ name, by }];
  });
  const replayed = Object.entries(definition.derived?.replayed ?? {});
  const isAnalysedNow = queued.length + replayed.length > 0;
  const collections = [...definition.derived?.rowIndexes ?? []];
  if (!hasIndex && !isAnalysedNow && collections.length === 0) return definition;
  const [code, reach] = await Promise.all([read(), import("./reach/analysis.ts")]);
  const surroundings = surroundingsOf(code, env ?? unlessThrown(() => Deno.env.toObject()) ?? {});
  const { exact, locale } = surroundings;
  // The syntax trees are not kept, and a start with unchanged files needs none for its index.
  const analyse = (): Analysis => new reach.Analysis(surroundings);
  const analysis = isAnalysedNow ? analyse() : undefined;
  const queueDigests = new Map(queued.flatMap(({ name, by }) => {
    const code = analysis?.codeOf(by, ["activities", name, "queue", "by"]);
    return code === undefined || code.isSelfContained ? [] : [[name, code.digest]];
  }));
  const applyDigests = replayed.map(([name, own]) => analysis?.codeOf(own, [name], false).digest);
  const sourceOf = (indexed: AgentDefinition, path?: readonly string[]): IndexSource => {
    let fields = analysis?.fieldsOf(indexed, path);
    return { exact, locale, fields: () => fields ??= analyse().fieldsOf(indexed, path) };
  };
  const rowIndexes = new Map(collections.map(([name, indexed]) => {
    const indexSource = sourceOf(indexed, ["rows", name]);
    return [name, { ...indexed, ...withDerived(indexed, { indexSource }) }];
  }));
  return Object.freeze({
    ...definition,
    ...withDerived(definition, {
      ...hasIndex && { indexSource: sourceOf(definition) },
      ...collections.length > 0 && { rowIndexes },
      ...replayed.length > 0 && { applyDigest: digestOf(applyDigests) },
      queueDigests,
    }),
  });
}

/** The main module and its imports; no files if the program has none, or may not read them. */
export async function readProgram(): Promise<DefiningCode> {
  const file = unlessThrown(() => fromFileUrl(Deno.mainModule));
  program ??= file ? readSources(file).catch(() => undefined) : Promise.resolve(undefined);
  const { files = new Map(), manifests = [] } = await program ?? {};
  return { file: file ?? "", files, manifests, isProgram: true };
}

function surroundingsOf(
  { file, files, manifests, isProgram }: DefiningCode,
  env: Variables,
): Surroundings {
  const locks = () =>
    foldersAbove(file).flatMap((folder) => lockFiles.map((name) => join(folder, name)));
  const lock = manifests.length > 0 ? locks().find(isFile) ?? [] : [];
  const packages = digestOf(manifests.concat(lock).map((path) => withLineFeeds(textOf(path))));
  // The paths are left out, since a project may move.
  const texts = Array.from(files.values(), ({ text }) => withLineFeeds(text));
  const variablesIn = (code: string): Variables => variablesNamedIn(code, env);
  const offsets = [0, 6].map((month) => new Date(2026, month).getTimezoneOffset());
  return {
    file,
    files,
    isPlugin: !isProgram,
    packages,
    variablesIn,
    exact: digestOf([texts, packages, variablesIn(texts.join("\n"))]),
    locale: digestOf([offsets, localeVariables.map((name) => env[name] ?? null)]),
  };
}

/** Git may have checked a file out with other line ends. */
const withLineFeeds = (text = ""): string => text.replaceAll("\r\n", "\n");

/**
 * The variables that some code names, in full or by a part such as `LIMIT_`. The others must not
 * count, since a service manager or a cluster sets some anew for each start.
 */
function variablesNamedIn(code: string, env: Variables): Variables {
  if (!/\benv\b/.test(code)) return {};
  const words = new Set(code.match(/\w*[A-Za-z]\w*/g));
  const isNamed = (name: string): boolean =>
    words.has(name) ||
    [...name.matchAll(/_/g)].some(({ index }) =>
      words.has(name.slice(0, index + 1)) || words.has(name.slice(index))
    );
  return Object.fromEntries(Object.entries(env).filter(([name]) => isNamed(name)));
}
