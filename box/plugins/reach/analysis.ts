// Digests the code that each field of an index, the text of `search` and each `queue.by` depend on.
// A function that names nothing outside itself is known by its text. Any other has the digest of
// its reach, or of all of the code if that is in doubt.

import type { AgentDefinition, FieldCode, IndexSource } from "../../../core/contract/definition.ts";
import { indexSourceOf } from "../../../core/contract/index_fields.ts";
import { searchField } from "../../../core/contract/search_text.ts";
import { digestOf } from "../../../core/data/digest.ts";
import { anyField } from "../../../core/definitions/index_code.ts";
import { unlessThrown } from "../../../core/error.ts";
import { type FunctionNode, isFunction, type Node, nodesOf } from "../compile/syntax.ts";
import { isScript } from "../own_files.ts";
import type { ModuleFiles } from "../pinned.ts";
import { LoadEffects } from "./effects.ts";
import { fieldNamesOf, narrowedToField, readsOf } from "./fields.ts";
import { Modules } from "./modules.ts";
import { findOption, type OptionQuery } from "./option.ts";
import { outlineOf } from "./outline.ts";
import { languageNames, reachOf } from "./reach.ts";

/** All that a definition may depend on. */
export interface Surroundings extends Pick<IndexSource, "exact" | "locale"> {
  readonly file: string;
  readonly files: ModuleFiles;
  /** Whether the definition is the default export of `file`. */
  readonly isPlugin: boolean;
  /** A digest of the versions of the packages. */
  readonly packages: number;
  /** The environment variables that some code names. */
  variablesIn(code: string): Readonly<Record<string, string>>;
}

/** Matches the built-ins whose results may depend on the time zone or the locale. */
const localName =
  /\b(Date|Intl|\w*[lL]ocale\w*|to(Date|Time)?String|[gs]et(FullYear|Month|Date|Day|Hours|Minutes|TimezoneOffset))\b/;

/** The options of a workflow that decide what its `index` gets. */
const inputOptions = ["input", "strict", "unknownFields"];

/** Parses the text of a function or a method; undefined for a bound or a native one. */
function parseFunction(text: string): FunctionNode | undefined {
  return nodesOf("function.js", `(${text})`).find(isFunction) ??
    nodesOf("method.js", `({ ${text} })`).find(isFunction);
}

export class Analysis {
  readonly #surroundings: Surroundings;
  /** The parsed modules. Undefined if a file cannot be parsed, and for a program, which may take minutes to parse. */
  readonly #parsed: { readonly modules: Modules; readonly effects: LoadEffects } | undefined;
  /** Whether the code may patch built-in objects when it loads. */
  readonly #mayPatch: boolean;
  /** The built-in names that no variable of the user shadows. */
  readonly #plainNames: ReadonlySet<string>;
  #whole: number | undefined;

  constructor(surroundings: Surroundings) {
    const { file, files, isPlugin } = surroundings;
    const modules = isPlugin ? unlessThrown(() => new Modules(file, files)) : undefined;
    const parsed = modules && { modules, effects: new LoadEffects(modules) };
    this.#surroundings = surroundings;
    this.#parsed = parsed;
    const patches = parsed && reachOf(parsed.modules, parsed.effects, { codes: [], variables: [] });
    this.#mayPatch = isPlugin && patches?.words.length !== 0;
    const isHidden = (name: string) =>
      modules?.all.some(({ outline, variables, imports }) =>
        outline.declared.has(name) || variables.has(name) || imports.has(name)
      );
    this.#plainNames = new Set(languageNames.values().filter((name) => !isHidden(name)));
  }

  /**
   * The code of each field of the index, of {@linkcode anyField}, and of {@linkcode searchField}.
   *
   * @param path Where the agent's definition has these options, if they are a collection's.
   */
  fieldsOf(definition: AgentDefinition, path: readonly string[] = []): Map<string, FieldCode> {
    const index = parseFunction(indexSourceOf(definition));
    const names = index && fieldNamesOf(index);
    const hasInput = definition.derived?.inputIndexSource !== undefined;
    const fields = new Map([anyField, ...names ?? []].map((field) => {
      const narrow = (code: FunctionNode) =>
        names === undefined ? code : narrowedToField(code, field);
      const code = this.#codeOf(index && narrow(index), { path: [...path, "index"], narrow });
      if (!hasInput || code.reads?.length === 0) return [field, code];
      const input = inputOptions.map((name) =>
        this.#digestOfOption({ path: [name] }) ?? this.#digestOfAll()
      );
      return [field, { ...code, digest: digestOf([code.digest, input]), isSelfContained: false }];
    }));
    if (definition.search === undefined) return fields;
    return fields.set(searchField, this.codeOf(definition.search, [...path, "search"]));
  }

  /**
   * The code of the function that a definition has at this path.
   *
   * @param countsLocale Whether another time zone or locale may give it another digest.
   */
  codeOf(option: unknown, path: readonly string[], countsLocale = true): FieldCode {
    return this.#codeOf(parseFunction(String(option)), { path }, countsLocale);
  }

  /** @param running The function as the runtime has it. */
  #codeOf(running: FunctionNode | undefined, query: OptionQuery, countsLocale = true): FieldCode {
    const outline = running && outlineOf(running);
    const reads = running && readsOf(running);
    const text = outline?.words.join(" ") ?? "";
    // Through `this`, a function can reach all options.
    const hasThis = outline?.types.has("ThisExpression") ?? true;
    const usesOuterNames = hasThis || this.#mayPatch ||
      outline?.outerNames.some(({ name }) => !this.#plainNames.has(name)) !== false;
    if (!usesOuterNames && !localName.test(text)) {
      return { digest: digestOf(text), reads, usesOuterNames, isSelfContained: true };
    }
    const reached = hasThis ? undefined : usesOuterNames ? this.#digestOfOption(query) : text;
    const digest = digestOf([
      reached ?? [text, this.#digestOfAll()],
      countsLocale && this.#surroundings.locale,
    ]);
    return { digest, reads, usesOuterNames, isSelfContained: false };
  }

  /** The digest of what an option can reach; undefined if that is in doubt. */
  #digestOfOption(query: OptionQuery): number | undefined {
    const { files, packages, variablesIn } = this.#surroundings;
    if (this.#parsed === undefined) return undefined;
    const { modules, effects } = this.#parsed;
    const option = findOption(modules, effects, query);
    const reach = option && reachOf(modules, effects, option);
    if (reach === undefined) return undefined;
    const text = reach.words.join("\n");
    // A tsconfig.json decides when the fields of a class are set.
    const configs = text.includes("ClassBody")
      ? files.entries().filter(([path]) => !modules.all.some((each) => each.path === path))
      : [];
    const settings = Array.from(configs, ([, { text }]) => text);
    return digestOf([text, settings, reach.usesPackages && packages, variablesIn(text)]);
  }

  /** A digest of all files without their comments and formatting. */
  #digestOfAll(): number {
    const { files, packages, variablesIn, exact } = this.#surroundings;
    if (this.#parsed === undefined) return exact;
    if (this.#whole !== undefined) return this.#whole;
    const { all } = this.#parsed.modules;
    const scripts = all.map(({ statements }) =>
      outlineOf({ type: "Program", body: statements } as Node).words.join(" ")
    );
    const others = files.entries().filter(([path]) => !isScript(path)).map(([, { text }]) => text);
    const texts = [...scripts, ...others];
    return this.#whole = digestOf([texts, packages, variablesIn(texts.join("\n"))]);
  }
}
