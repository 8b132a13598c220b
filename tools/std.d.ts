// Types of the Deno standard library's modules in use, under the names that deno.json maps them to: the package
// behind the names carries JavaScript only, so that without this file everything in it would be `any`.
// Only what the library itself declares stands here, so that its own types can take over unchanged.

declare module "@std/assert" {
  type Falsy = false | 0 | 0n | "" | null | undefined;
  type ErrorClass<E extends Error> = abstract new (...args: never[]) => E;

  export class AssertionError extends Error {
    constructor(message: string, options?: ErrorOptions);
  }
  export function assert(expr: unknown, msg?: string): asserts expr;
  export function assertFalse(expr: unknown, msg?: string): asserts expr is Falsy;
  export function assertEquals<T>(actual: T, expected: T, msg?: string): void;
  export function assertNotEquals<T>(actual: T, expected: T, msg?: string): void;
  export function assertStrictEquals<T>(
    actual: unknown,
    expected: T,
    msg?: string,
  ): asserts actual is T;
  export function assertNotStrictEquals<T>(actual: T, expected: T, msg?: string): void;
  export function assertGreater<T>(actual: T, expected: T, msg?: string): void;
  export function assertGreaterOrEqual<T>(actual: T, expected: T, msg?: string): void;
  export function assertLess<T>(actual: T, expected: T, msg?: string): void;
  export function assertLessOrEqual<T>(actual: T, expected: T, msg?: string): void;
  export function assertExists<T>(actual: T, msg?: string): asserts actual is NonNullable<T>;
  export function assertMatch(actual: string, expected: RegExp, msg?: string): void;
  export function assertNotMatch(actual: string, expected: RegExp, msg?: string): void;
  export function assertStringIncludes(actual: string, expected: string, msg?: string): void;
  export function assertObjectMatch(
    actual: object,
    expected: Record<PropertyKey, unknown>,
    msg?: string,
  ): void;
  export function assertInstanceOf<T>(
    actual: unknown,
    expectedType: abstract new (...args: never[]) => T,
    msg?: string,
  ): asserts actual is T;
  export function assertNotInstanceOf<A, T>(
    actual: A,
    unexpectedType: abstract new (...args: never[]) => T,
    msg?: string,
  ): asserts actual is Exclude<A, T>;
  export function assertThrows(fn: () => unknown, msg?: string): unknown;
  export function assertThrows<E extends Error>(
    fn: () => unknown,
    errorClass: ErrorClass<E>,
    msgIncludes?: string,
    msg?: string,
  ): E;
  export function assertRejects(fn: () => PromiseLike<unknown>, msg?: string): Promise<unknown>;
  export function assertRejects<E extends Error>(
    fn: () => PromiseLike<unknown>,
    errorClass: ErrorClass<E>,
    msgIncludes?: string,
    msg?: string,
  ): Promise<E>;
  export function equal(a: unknown, b: unknown): boolean;
  export function fail(msg?: string): never;
}

declare module "@std/async/abortable" {
  export function abortable<T>(p: Promise<T>, signal: AbortSignal): Promise<T>;
}

declare module "@std/cli/parse-args" {
  export interface ParseOptions<S extends string> {
    alias?: Readonly<Record<string, string | readonly string[]>>;
    boolean?: readonly string[];
    string?: readonly S[];
    /** Flags whose values are kept in a list. */
    collect?: readonly string[];
    default?: Readonly<Record<string, unknown>>;
    /** Called for each argument that no option names; `false` leaves it out of the result. */
    unknown?: (arg: string, key?: string, value?: unknown) => unknown;
  }

  /** The strings `S`, other flags by their names, and all further arguments under `_`. */
  export function parseArgs<const S extends string = string>(
    args: readonly string[],
    options?: ParseOptions<S>,
  ):
    & { readonly [K in string extends S ? never : S]?: string }
    & { readonly _: (string | number)[]; readonly [flag: string]: unknown };
}

declare module "@std/data-structures/binary-heap" {
  export class BinaryHeap<T> {
    /** @param compare Negative if `a` comes out before `b`. */
    constructor(compare?: (a: T, b: T) => number);
    get length(): number;
    peek(): T | undefined;
    pop(): T | undefined;
    push(...values: T[]): number;
    clear(): void;
    toArray(): T[];
  }
}

declare module "@std/fmt/colors" {
  export function stripAnsiCode(string: string): string;
  export function dim(str: string): string;
  export function red(str: string): string;
  export function green(str: string): string;
  export function yellow(str: string): string;
  export function blue(str: string): string;
  export function magenta(str: string): string;
  export function cyan(str: string): string;
}

declare module "@std/net" {
  export function getAvailablePort(options?: { preferredPort?: number }): number;
}

declare module "@std/path" {
  export const SEPARATOR: string;
  export function extname(path: string): string;
  export function globToRegExp(glob: string): RegExp;
  export function basename(path: string | URL, suffix?: string): string;
  export function dirname(path: string | URL): string;
  export function fromFileUrl(url: string | URL): string;
  export function isAbsolute(path: string): boolean;
  export function join(path: string | URL, ...paths: string[]): string;
  export function normalize(path: string | URL): string;
  export function relative(from: string, to: string): string;
  export function resolve(...pathSegments: string[]): string;
  export function toFileUrl(path: string): URL;
}

declare module "@std/text" {
  export function closestString(givenWord: string, possibleWords: readonly string[]): string;
  export function levenshteinDistance(str1: string, str2: string): number;
}

declare module "@std/yaml" {
  export function parse(content: string): unknown;
  export function stringify(
    data: unknown,
    options?: { readonly lineWidth?: number; readonly useAnchors?: boolean },
  ): string;
}

/** What the runtime's JSON can do beyond TypeScript's library: numbers keep the digits that a double would lose. */
interface JSON {
  parse(
    text: string,
    reviver: (key: string, value: unknown, context: { readonly source?: string }) => unknown,
  ): unknown;
  rawJSON(text: string): object;
  isRawJSON(value: unknown): boolean;
}
