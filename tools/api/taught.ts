// Finds the names that the manual, the examples and the templates of `ovid new` teach.

/** What the manual teaches. */
export interface Taught {
  /** The entry points from which a name is imported, or whose page has a section on it. */
  readonly homes: ReadonlyMap<string, ReadonlySet<string>>;
  /** The words of the inline code in hand-written text, which tell no entry point. */
  readonly mentioned: ReadonlySet<string>;
}

/** Whether users learn from a file. The steps of an upgrade also name what has been removed. */
export function teaches(path: string): boolean {
  if (/^docs\/(?:internals\/|ARCHITECTURE|reference\/upgrading)/.test(path)) return false;
  return /^(?:README\.md|docs\/.*\.md|examples\/.*\.(?:md|[cm]?[jt]s))$/.test(path) ||
    /^cli\/project\/\w+(?<!_test)\.ts$/.test(path);
}

const namedImport = /\bimport (?:type )?\{([^}]*)\} from "(ovid(?:\/\w+)?)"/g;
const generated = /^<!-- deno task docs: .*?^<!-- end -->/gms;
const codeBlock = /^ *```.*?^ *```/gms;

/** @param texts The files that teach, by their paths. */
export function findTaught(texts: ReadonlyMap<string, string>): Taught {
  const homes = new Map<string, Set<string>>();
  const mentioned = new Set<string>();
  const add = (name: string, entryPoint: string) =>
    homes.getOrInsertComputed(name, () => new Set()).add(entryPoint);
  for (const [path, text] of texts) {
    for (const [, list = "", entryPoint = ""] of text.matchAll(namedImport)) {
      for (const [name] of list.matchAll(/(?<!\bas )\b(?!type\b|as\b)\w+/g)) add(name, entryPoint);
    }
    const [, page] = /^docs\/reference\/api\/(\w+)\.md$/.exec(path) ?? [];
    for (const [name] of page === undefined ? [] : text.matchAll(/(?<=^## )\w+$/gm)) {
      add(name, page === "ovid" ? page : `ovid/${page}`);
    }
    if (!path.endsWith(".md")) continue;
    const prose = text.replaceAll(generated, "").replaceAll(codeBlock, "");
    for (const [code] of prose.matchAll(/(`+).+?\1/gs)) {
      for (const [word] of code.matchAll(/(?<![\w.])\w+/g)) mentioned.add(word);
    }
  }
  return { homes, mentioned };
}
