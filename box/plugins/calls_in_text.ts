// Reads the option `calls` from the texts of a plugin, without running them. A caller imports the
// files of the agents that it calls, but those are not its own code.

import { splitTokens, type Tokens, tokensOf } from "../../core/text/tokens.ts";
import type { OwnFile } from "./own_files.ts";

type Files = ReadonlyMap<string, OwnFile>;

/** Whether a name is that of an agent. Other objects may have a field `calls` too. */
type AgentTest = (name: string) => boolean;

export interface CallerFiles {
  /** The files without those that are imported only for `calls`. */
  readonly files: Map<string, OwnFile>;
  /** The agents that a literal `calls: { ... }` in those files names. */
  readonly called: ReadonlySet<string>;
}

/** Separates a plugin's own files from those of the agents that it calls. */
export function callerFilesOf(first: string, files: Files, isAgent: AgentTest): CallerFiles {
  const called = new Set<string>();
  const own = new Set([first]);
  for (const path of own) {
    const { text = "", imports = [] } = files.get(path) ?? {};
    const tokens = /\bcalls\b/.test(text) ? tokensOf(text) : [];
    const entries = entriesOfCalls(tokens).filter(([key = ""]) => isAgent(unquoted(key)));
    for (const [key = ""] of entries) called.add(unquoted(key));
    for (const [specifier, target] of imports) {
      if (
        target !== undefined &&
        !isOnlyFor(entries.flatMap((entry) => [",", ...entry]), specifier, tokens)
      ) own.add(target);
    }
  }
  // A tsconfig.json is among the files, though nothing imports it.
  const imported = new Set(files.values().flatMap(({ imports }) => imports.values()));
  const kept = files.entries().filter(([path]) => own.has(path) || !imported.has(path));
  return { files: new Map(kept), called };
}

/** The entries of each `calls: { ... }` and `calls = { ... }`. */
function entriesOfCalls(tokens: Tokens): Tokens[] {
  return tokens.flatMap((token, at) => {
    if (token !== "calls" || !/^[:=]$/.test(tokens[at + 1] ?? "") || tokens[at + 2] !== "{") {
      return [];
    }
    let end = at + 3;
    for (let depth = 1; end < tokens.length; end++) {
      depth += Number(tokens[end] === "{") - Number(tokens[end] === "}");
      if (depth === 0) break;
    }
    return splitTokens(tokens.slice(at + 3, end), ",");
  });
}

/** Whether one statement imports a specifier, and all uses of its names are among `uses`. */
function isOnlyFor(uses: Tokens, specifier: string, tokens: Tokens): boolean {
  const places = [...tokens.keys()]
    .filter((at) => /^["'`]/.test(tokens[at] ?? "") && unquoted(tokens[at] ?? "") === specifier);
  const [at = 0] = places;
  const start = tokens.lastIndexOf("import", at);
  if (places.length !== 1 || tokens[at - 1] !== "from" || start < 0) return false;
  const clause = tokens.slice(start + 1, at - 1);
  if (clause.includes("export")) return false;
  const names = clause.filter((token, at) =>
    /^[\w$]+$/.test(token) && token !== "as" && clause[at + 1] !== "as"
  );
  const rest = tokens.toSpliced(start, at + 1 - start);
  const count = (all: Tokens) =>
    all.filter((token, at) => names.includes(token) && isVariable(all, at)).length;
  return count(uses) > 0 && count(rest) === count(uses);
}

/** Whether the name at this place is neither a property nor the key of an entry. */
const isVariable = (tokens: Tokens, at: number): boolean =>
  tokens[at - 1] !== "." && (tokens[at + 1] !== ":" || !/^[{,]?$/.test(tokens[at - 1] ?? ""));

const unquoted = (token: string): string => /^["'`]/.test(token) ? token.slice(1, -1) : token;
