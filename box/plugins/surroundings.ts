// Finds what an agent's `index`, `search` or `queue.by` may depend on besides its own source: the
// files of its module, their packages, the environment variables that they name, and the time zone
// and locale. The files of the agents that it calls do not count.

import { fromFileUrl, join } from "@std/path";
import { declarationOf } from "../../core/contract/activity.ts";
import type { AgentDefinition, Surroundings } from "../../core/contract/definition.ts";
import { digestOf } from "../../core/data/digest.ts";
import {
  dependsOnSurroundings,
  usesLocale,
  usesOuterNames,
} from "../../core/definitions/index_code.ts";
import { unlessThrown } from "../../core/error.ts";
import { tokensOf, withoutFormatting } from "../../core/text/tokens.ts";
import { foldersAbove, isFile, textOf } from "../if_there.ts";
import { readSources, type Sources } from "./sources.ts";
import { withDerived } from "../../core/contract/own_parts.ts";
import { callerFilesOf } from "./calls_in_text.ts";

type Variables = Readonly<Record<string, string>>;

const localeVariables = ["TZ", "LANG", "LC_ALL", "LC_MESSAGES"];

/** Only these files show the versions of the packages that other packages import. */
const lockFiles = ["package-lock.json", "pnpm-lock.yaml", "yarn.lock", "bun.lock", "deno.lock"];

/** The files of this program. It keeps running the code that it had at its start. */
let program: Promise<Sources | undefined> | undefined;

/** Adds its surroundings to a definition whose `index`, `search` or `queue.by` may depend on them. */
export async function withSurroundings(
  definition: AgentDefinition,
  read: () => Sources | Promise<Sources | undefined>,
): Promise<AgentDefinition> {
  const isForIndex = usesOuterNames(definition) || usesLocale(definition);
  const queued = Object.keys(definition.activities ?? {}).filter((name) => {
    const queue = declarationOf(definition, name)?.queue;
    return queue !== undefined && dependsOnSurroundings(String(queue.by));
  });
  if (!isForIndex && queued.length === 0) return definition;
  const sources = await read();
  if (sources === undefined) return definition;
  const isCalled = (name: string) => Object.hasOwn(definition.calls ?? {}, name);
  const { file, manifests } = sources;
  const { files } = callerFilesOf(file, sources.files, isCalled);
  const surroundings = surroundingsOf(
    { file, files, manifests },
    unlessThrown(() => Deno.env.toObject()) ?? {},
  );
  const digests = new Map(
    queued.map((name) => [name, digestOf([surroundings.essence(), surroundings.locale])]),
  );
  return Object.freeze({
    ...definition,
    ...withDerived(definition, { ...isForIndex && { surroundings }, queueSurroundings: digests }),
  });
}

/** The main module and its imports; undefined if the program has none, or may not read them. */
export function readProgram(): Promise<Sources | undefined> {
  const file = unlessThrown(() => fromFileUrl(Deno.mainModule));
  return program ??= file ? readSources(file).catch(() => undefined) : Promise.resolve(undefined);
}

export function surroundingsOf(
  { file, files, manifests }: Pick<Sources, "file" | "files" | "manifests">,
  env: Variables,
): Surroundings {
  const locks = foldersAbove(file).flatMap((folder) => lockFiles.map((name) => join(folder, name)));
  const lock = manifests.length > 0 ? locks.find(isFile) ?? [] : [];
  const packages = digestOf(manifests.concat(lock).map((path) => withLineFeeds(textOf(path))));
  // The paths are left out, since a project may move.
  const digestBy = (read: (text: string, path: string) => string): number => {
    const texts = Array.from(files, ([path, { text }]) => read(withLineFeeds(text), path));
    return digestOf([texts, packages, variablesNamedIn(texts.join("\n"), env)]);
  };
  const offsets = [0, 6].map((month) => new Date(2026, month).getTimezoneOffset());
  let essence: number | undefined;
  return {
    exact: digestBy((text) => text),
    // The tokenizer would take `//` in the text of JSX for a comment.
    essence: () =>
      essence ??= digestBy((text, path) => /\.([cm]?[jt]s|json)$/.test(path) ? bare(text) : text),
    locale: digestOf([offsets, localeVariables.map((name) => env[name] ?? null)]),
  };
}

/** Git may have checked a file out with other line ends. */
const withLineFeeds = (text = ""): string => text.replaceAll("\r\n", "\n");

const bare = (text: string): string => withoutFormatting(tokensOf(text)).join(" ");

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
