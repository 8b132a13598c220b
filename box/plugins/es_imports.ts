// Reads what the JavaScript of an ES module imports. A lexer finds the statements, so that only they
// are parsed, also in a package's large file.

import { parse } from "es-module-lexer";
import { unlessThrown } from "../../core/error.ts";
import type { Edit } from "./compile/edits.ts";
import { nameOf, parseScript } from "./compile/syntax.ts";

/** A static `import`, or an `export ... from`. */
export interface ImportStatement {
  readonly specifier: string;
  readonly start: number;
  readonly text: string;
}

/** What statements take from the module that they name. */
export interface Wanted {
  /** The names of the exports that they name, except `default`. */
  readonly names: readonly string[];
  /** Each `* as NAME`, with its place in the code. */
  readonly namespaces: readonly (Omit<Edit, "text"> & { readonly name: string })[];
  /** Whether one of them is `export * from`. */
  readonly isReexported: boolean;
}

/** Empty if the code cannot be read, which the runtime then reports. */
export function importStatementsIn(code: string): ImportStatement[] {
  const [imports = []] = unlessThrown(() => parse(code)) ?? [];
  return imports.flatMap((each) => {
    if (each.type !== "static" && each.type !== "reexport-star") return [];
    const { specifier, importStart: start, importEnd: end } = each;
    return { specifier, start, text: code.slice(start, end) };
  });
}

export function wantedBy(statements: readonly ImportStatement[]): Wanted {
  const names = new Set<string>();
  const namespaces: Wanted["namespaces"][number][] = [];
  let isReexported = false;
  for (const { start, text } of statements) {
    const [node] = unlessThrown(() => parseScript(".js", text).program.body) ?? [];
    isReexported ||= node?.type === "ExportAllDeclaration";
    for (const each of node && "specifiers" in node && node.specifiers || []) {
      if (each.type === "ImportSpecifier") names.add(nameOf(each.imported) ?? "");
      else if (each.type === "ExportSpecifier") names.add(nameOf(each.local) ?? "");
      else if (each.type.endsWith("NamespaceSpecifier")) {
        const named = "local" in each ? each.local : each.exported;
        const name = text.slice(named.start ?? 0, named.end ?? 0);
        namespaces.push({ name, start: start + (each.start ?? 0), end: start + (each.end ?? 0) });
      }
    }
  }
  names.delete("default");
  return { names: [...names], namespaces, isReexported };
}
