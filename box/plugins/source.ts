// Maps errors from a plugin's code to the author's own file, line and column.

import type { SourceMap } from "node:module";
import { dirname, fromFileUrl, resolve, SEPARATOR, toFileUrl } from "@std/path";
import { decodeUrls, messageOf, stackOf, unlessThrown } from "../../core/error.ts";
import type { PluginBundle } from "./bundle.ts";
import { isInstalled } from "./project.ts";

const sending = /\b(?:send|sendTo|reply)\(|\btype\b/;

/** Describes what a plugin threw, with positions in its author's files. */
export class PluginSource {
  /** The plugin's own file, absolute. */
  readonly file: string;
  readonly #folder: string;
  readonly #bundled: { readonly url: string; readonly bundle: PluginBundle } | undefined;
  #map: SourceMap | undefined;

  /**
   * Makes the source of one plugin.
   *
   * @param bundled The code that was run instead of `file`, and its URL; by default the file itself was run.
   */
  constructor(file: string, bundled?: { readonly url: string; readonly bundle: PluginBundle }) {
    this.file = file;
    this.#folder = dirname(file);
    this.#bundled = bundled;
  }

  /** The error's message, with the place in the plugin where it was thrown, if any: `boom at /own/plugin.ts:3:7`. */
  messageOf(error: unknown): string {
    const message = this.#inOwnFiles(messageOf(error)).replaceAll(/file:\S+:\d+:\d+/g, decodeUrls);
    const place = this.placeOf(error);
    // A syntax error carries its own position.
    const known = place === undefined || /:\d+:\d+\b/.test(message);
    return known ? message : `${message} at ${place}`;
  }

  /** Where in the plugin's folder the error was thrown, if it was: `/own/plugin.ts:3:7`. @internal */
  placeOf(error: unknown): string | undefined {
    return this.#placeIn(this.stackOf(error));
  }

  /** The error's message and stack, after the place in the plugin where it was thrown. */
  describe(error: unknown): string {
    const stack = this.stackOf(error);
    const place = this.#placeIn(stack);
    return place === undefined ? stack : `${place}: ${this.#withoutCallers(stack)}`;
  }

  /** The stack of an error, with its frames mapped to the author's files. */
  stackOf(error: unknown): string {
    return this.#inOwnFiles(stackOf(error));
  }

  /** Where the plugin's own file sends something called `word`: a message type or a route. */
  linesWith(word: string): string[] {
    const quoted = new RegExp(`(["'\`])${RegExp.escape(word)}\\1`);
    return Deno.readTextFileSync(this.file).split("\n").flatMap((line, index) =>
      quoted.test(line) && sending.test(line) ? [`${this.file}:${index + 1}`] : []
    );
  }

  #inOwnFiles(text: string): string {
    if (this.#bundled === undefined) return text;
    const { url, bundle } = this.#bundled;
    if (!text.includes(url)) return text;
    const map = this.#map ??= readMap(bundle.map);
    return text.split(url).map((part, index) => {
      const found = index === 0 ? null : /^:(\d+):(\d+)/.exec(part);
      // Stack traces count from 1, source maps from 0. Generated text has no source.
      const place = found && map.findEntry(Number(found[1]) - 1, Number(found[2]) - 1);
      if (found === null || !place || !("originalSource" in place)) {
        return index === 0 ? part : `${url}${part}`;
      }
      const { originalSource: name } = place;
      const file = name.startsWith("file:") ? name : toFileUrl(resolve(this.#folder, name)).href;
      const position = `${place.originalLine + 1}:${place.originalColumn + 1}`;
      return `${file}:${position}${part.slice(found[0].length)}`;
    }).join("");
  }

  /** Drops the frames by which Ovid has called the plugin: they are the same for every error. */
  #withoutCallers(stack: string): string {
    // The folder of Ovid's sources, or of the bundled program.
    const ovidFolder = decodeUrls(import.meta.url).replace(/(box\/plugins\/)?[^/]*$/, "");
    const isOvids = (line: string) =>
      /^\s+at /.test(line) && (decodeUrls(line).includes(ovidFolder) || !line.includes("file:")) &&
      this.#placeIn(line) === undefined;
    const lines = stack.split("\n");
    return lines.slice(0, lines.findLastIndex((line) => !isOvids(line)) + 1).join("\n");
  }

  // The first frame in the plugin's folder: the plugin itself, or a file of its author that it imports.
  #placeIn(stack: string): string | undefined {
    for (const [, url = "", position = ""] of stack.matchAll(/\b(file:\/\/\/.+?)(:\d+:\d+)/g)) {
      // A plugin can put any text into its stacks, so the URL may be invalid.
      const file = unlessThrown(() => fromFileUrl(url));
      if (!file?.startsWith(this.#folder + SEPARATOR)) continue;
      if (!isInstalled(file.slice(this.#folder.length))) return file + position;
    }
  }
}

// Loads Node's library at the first error, since loading it at the start would make that a fifth longer.
function readMap(json: string): SourceMap {
  const { SourceMap } = globalThis.process.getBuiltinModule("node:module");
  return new SourceMap(JSON.parse(json));
}
