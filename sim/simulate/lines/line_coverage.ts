// Measures the line coverage of the user's agents. It rewrites their modules as they load, so that
// each statement sets a flag in one global array. No run can see that array, or the probes in the text
// of a function, so a seed behaves the same with and without coverage.

import type { Loaded } from "../../../box/start/loader.ts";
import { realPath } from "../../../box/plugins/project.ts";
import { Resolver } from "../../../box/plugins/resolver.ts";
import type { Rewriter, Rewritten, Script } from "../../../box/plugins/rewriter.ts";
import { messageOf, unlessThrown } from "../../../core/error.ts";
import { instrument, type Site, withoutProbes } from "./instrument.ts";

/** Whether each line of handler code ran, by file path and line number, both sorted. */
export type CoveredLines = ReadonlyMap<string, ReadonlyMap<number, boolean>>;

/**
 * By the key of a site, which kinds of code ran it: a bit mask of `byHandlers`, `byOthers` and
 * `byLoading`.
 */
export type Hits = readonly (readonly [key: string, by: number])[];

const byHandlers = 1;
/** The site was run by an invariant or a stand-in. */
const byOthers = 2;
/** The site was run at import, as in a function that makes a definition. */
const byLoading = 4;

/**
 * The name of the global array. Element 0 is the flag of the code that is running, and each other
 * element has the flags of one site.
 */
const flagsName = "__ovidLines";

interface Module {
  /** The index of the module's first site in the global array. */
  readonly first: number;
  readonly sites: readonly Site[];
  /** The user's files that the module imports. */
  readonly imports: readonly string[];
}

/** How many grids are being loaded. */
let loadings = 0;

const givenAsValue = "the grid has values in place of paths";
const notRewritten = 'the runtime took it for CommonJS; set "type": "module" in package.json';

/**
 * The line coverage of one grid's handlers. Load the grid with `load`, then run seeds within
 * `during`.
 */
export class LineCoverage implements Rewriter {
  /** Why the lines of a file or of an agent type are not counted, by its path or its name. */
  readonly uncounted = new Map<string, string>();
  readonly #flags = globalFlags();
  readonly #resolver = new Resolver();
  readonly #wanted = new Set<string>();
  /** The instrumented modules by file. A string says why a file has no probes. */
  readonly #rewritten = new Map<string, Module | string>();
  readonly #modules: Module[] = [];
  readonly #hits = new Map<string, number>();
  readonly #newHits: [string, number][] = [];

  /**
   * Loads a grid, and finds its modules.
   *
   * @param read Reads the grid file with this rewriter.
   * @param givenTypes The types that the grid has as values.
   */
  async load<File extends { readonly loaded: Loaded }>(
    read: (rewriter: Rewriter) => Promise<File>,
    givenTypes: readonly string[] = [],
  ): Promise<File> {
    for (const type of givenTypes) this.uncounted.set(type, givenAsValue);
    loadings++;
    this.#flags[0] = byLoading;
    try {
      const file = await read(this);
      this.#findModules(file.loaded);
      return file;
    } finally {
      if (--loadings === 0) this.#flags[0] = 0;
    }
  }

  wants(file: string): boolean {
    return this.#wanted.has(file);
  }

  skip(file: string, why: string): void {
    this.#rewritten.set(file, why);
  }

  rewrite(script: Script): Rewritten | undefined {
    const { file } = script;
    const flags = this.#flags;
    const first = flags.length;
    try {
      const noteOf = (index: number) => `${flagsName}[${first + index}]|=${flagsName}[0]`;
      const { sites, imports: specifiers, ...rewritten } = instrument(script, noteOf);
      for (const _ of sites) flags.push(0);
      const imports = (script.imports ?? specifiers.flatMap((each) => this.#resolve(each, file)))
        .filter((each) => this.#isUsers(each));
      for (const each of imports) this.#wanted.add(each);
      this.#rewritten.set(file, { first, sites, imports });
      return rewritten;
    } catch (error) {
      this.skip(file, `the code cannot be read (${messageOf(error)})`);
    }
  }

  /** Counts the lines that `run` reaches. */
  during<T>(run: () => T): T {
    try {
      return this.#runAs(byHandlers, run);
    } finally {
      this.#collect();
    }
  }

  /**
   * Wraps the functions of an invariant or a stand-in, so that the lines that they run do not count
   * as covered.
   */
  apart<T extends object>(part: T): T {
    const apply = (act: () => unknown, self: unknown, args: unknown[]) =>
      this.#runAs(byOthers, () => Reflect.apply(act, self, args));
    const wrapped = Object.entries(part).filter(([, value]) => typeof value === "function")
      .map(([key, act]) => [key, new Proxy(act, { apply })]);
    return { ...part, ...Object.fromEntries(wrapped) };
  }

  #runAs<T>(who: number, run: () => T): T {
    const [before = 0] = this.#flags;
    this.#flags[0] = who;
    try {
      return run();
    } finally {
      this.#flags[0] = before;
    }
  }

  /** The hits since the last call, for another process to add. */
  takeNews(): Hits {
    return this.#newHits.splice(0);
  }

  add(hits: Hits): void {
    for (const [key, by] of hits) this.#hits.set(key, by | (this.#hits.get(key) ?? 0));
  }

  /** The user's files whose lines are counted. */
  get files(): string[] {
    const files = this.#modules.flatMap(({ sites }) => sites.map(({ file }) => file));
    return [...new Set(files)].filter((file) => this.#isUsers(file));
  }

  /**
   * The coverage so far. A line is covered if handlers ran all its sites. A function that ran, but
   * never for a handler, is omitted.
   */
  get lines(): CoveredLines {
    const hitsOf = (site: Site) => this.#hits.get(keyOf(site)) ?? 0;
    const counted = this.#modules
      .flatMap(({ sites }) => [...Map.groupBy(sites, ({ owner }) => owner).values()])
      .filter((sites) => {
        const by = sites.reduce((by, site) => by | hitsOf(site), 0);
        return by === 0 || (by & byHandlers) !== 0;
      })
      .flat().filter(({ file }) => this.#isUsers(file))
      .sort((a, b) => a.file === b.file ? a.line - b.line : a.file < b.file ? -1 : 1);
    const files = new Map<string, Map<number, boolean>>();
    for (const site of counted) {
      const lines = files.getOrInsertComputed(site.file, () => new Map());
      lines.set(site.line, (lines.get(site.line) ?? true) && (hitsOf(site) & byHandlers) !== 0);
    }
    return files;
  }

  #findModules({ types }: Loaded): void {
    const files = new Set([...types.values()].flatMap(({ file }) => file ?? []));
    for (const file of files) {
      if (!this.#isUsers(file)) continue;
      const module = this.#rewritten.get(file) ?? this.#rewritten.get(realPath(file)) ??
        notRewritten;
      if (typeof module === "string") this.uncounted.set(file, module);
      else {
        this.#modules.push(module);
        for (const each of module.imports) files.add(each);
      }
    }
  }

  #collect(): void {
    for (const { first, sites } of this.#modules) {
      for (const [index, site] of sites.entries()) {
        const by = this.#flags[first + index] ?? 0;
        const key = by === 0 ? undefined : keyOf(site);
        if (key === undefined || (by & ~(this.#hits.get(key) ?? 0)) === 0) continue;
        this.add([[key, by]]);
        this.#newHits.push([key, by]);
      }
    }
  }

  #resolve(specifier: string, importer: string): string[] {
    const found = unlessThrown(() =>
      this.#resolver.resolve(specifier, importer, ["node", "import"])
    );
    return found?.module === undefined ? [] : [found.module];
  }

  #isUsers(file: string): boolean {
    return /\.[cm]?[jt]sx?$/.test(file) && !this.#resolver.isPackaged(file);
  }
}

/** The key of a site, which is equal in each process and in each copy of its module. */
function keyOf({ file, line, column }: Site): string {
  return `${file}:${line}:${column}`;
}

function globalFlags(): number[] {
  // deno-lint-ignore ovid/virtual -- Rewritten modules only write to this array.
  const all = globalThis;
  if (!(flagsName in all)) {
    Reflect.defineProperty(all, flagsName, { value: [0] });
    hideProbes();
  }
  return Reflect.get(all, flagsName);
}

/**
 * Makes each function show its text without probes. Ovid checks that text and stores digests of it,
 * as for `queue.by`, `index` and `apply`, and a package or a handler may read it too. This is never
 * undone, since instrumented functions live as long as the process. Other functions are unaffected.
 */
function hideProbes(): void {
  Function.prototype.toString = new Proxy(Function.prototype.toString, {
    apply: (toString, code) => withoutProbes(Reflect.apply(toString, code, [])),
  });
}
