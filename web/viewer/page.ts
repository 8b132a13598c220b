// Writes pages: one HTML file each, which needs no server and no network.

import { gzipSync } from "node:zlib";
import { unicodeEscape } from "../../core/text/escape.ts";
import { escapeXml } from "../../core/text/xml.ts";
import css from "./page.css" with { type: "text" };
import { type Trace, traceLines } from "./trace.ts";
import { dirname, fromFileUrl, toFileUrl } from "@std/path";
import type { Plugin } from "esbuild";

let viewer: Promise<string> | undefined;

/** A run, and the command that repeats it. */
export interface Reported {
  readonly trace: Trace;
  readonly command: string;
}

/** How a report opens. */
export interface ReportOptions {
  /** Another run to compare it with. */
  readonly other?: Reported | undefined;
  /** Whether it opens with both runs; default false. */
  readonly isBeside?: boolean;
  /** Whether it opens with the parts of agents with `boxes` shown; default false. */
  readonly showsInternals?: boolean;
  /** The story of the failure, as the terminal prints it; default: none. */
  readonly story?: readonly string[];
  /** The sentence that says on which dates the run began and failed; default: none. */
  readonly dates?: string | undefined;
}

/** The report of a run, as an HTML document. */
export async function reportPage(
  reported: Reported,
  { other, isBeside = false, showsInternals = false, story = [], dates }: ReportOptions = {},
): Promise<string> {
  const { trace: { head: { scenario, seed } }, command } = reported;
  viewer ??= bundleForBrowser(`import ${JSON.stringify(programs.report.href)}`);
  const runs = [reported, ...other === undefined ? [] : [other]];
  const commands = runs.map(({ command }) => command);
  const settings = JSON.stringify({ commands, isBeside, showsInternals, story, dates });
  return htmlPage({
    title: `${scenario} ${seed}`,
    without: `\`${command}\` prints the run as text.`,
    script: `const ovidReport = ${settings};\n${await viewer}`,
    texts: runs.map(({ trace }) => asciiJson(traceLines(trace).join(""))),
  });
}

/** Escapes all but ASCII in JSON. One character above U+00FF doubles a whole string's memory. */
const asciiJson = (json: string): string => json.replaceAll(/[\u0080-\uffff]/g, unicodeEscape);

export interface PageParts {
  readonly title: string;
  /** What to do without JavaScript. */
  readonly without: string;
  readonly script: string;
  /** CSS besides that of all pages. */
  readonly style?: string;
  /** What the script finds in `ovidTexts`. As a part of the script, a long text takes a browser far longer to read. */
  readonly texts?: readonly string[];
}

const packed = (attribute: string, text: string): string =>
  `<script type="text/plain" ${attribute}>${gzipSync(text).toString("base64")}</script>`;

/** A page that runs a script. It holds the script compressed, which makes it a third as long. */
export function htmlPage({ title, without, script, style = "", texts = [] }: PageParts): string {
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeXml(title)}</title>
<link rel="icon" href="data:,">
<style>${css}${style}</style>
</head>
<body>
<noscript>This page needs JavaScript. ${escapeXml(without)}</noscript>
${packed('id="program"', script)}
${texts.map((text) => packed('class="text"', text)).join("\n")}
<script type="module">
async function unpack(element) {
  const text = atob(element.textContent);
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  const stream = new Response(bytes).body.pipeThrough(new DecompressionStream("gzip"));
  return await new Response(stream).text();
}
globalThis.ovidTexts = await Promise.all(Array.from(document.querySelectorAll("script.text"), unpack));
const program = await unpack(document.getElementById("program"));
const type = "text/javascript";
globalThis.ovidProgram = URL.createObjectURL(new Blob([program], { type }));
await import(ovidProgram);
</script>
</body>
</html>
`;
}

/** Modules of ours that programs in a page are made of. The build of the executable finds them by these URLs. */
export const programs = {
  report: new URL("./report.ts", import.meta.url),
  play: new URL("./play.ts", import.meta.url),
  watch: new URL("../watch/watch.ts", import.meta.url),
} as const;

/** What browsers from before 2026 lack. */
const missing = `Map.prototype.getOrInsertComputed ??= function (key, make) {
  if (!this.has(key)) this.set(key, make(key));
  return this.get(key);
};`;

/**
 * Bundles a module's source with all that it imports, as a script.
 *
 * @param plugins Resolve what users' files import.
 * @throws {Error} that says what is wrong, and where.
 */
export async function bundleForBrowser(source: string, plugins: Plugin[] = []): Promise<string> {
  const esbuild = await import("esbuild");
  try {
    const { outputFiles: [script] } = await esbuild.build({
      stdin: { contents: source, loader: "ts", resolveDir: "/" },
      banner: { js: missing },
      bundle: true,
      write: false,
      format: "esm",
      platform: "browser",
      target: "es2022",
      minifySyntax: true,
      minifyWhitespace: true,
      legalComments: "none",
      define: { "import.meta.url": '"file:///ovid/program.js"', "import.meta.main": "false" },
      tsconfigRaw: {},
      logLevel: "silent",
      plugins: [...plugins, ownFiles],
    });
    return script?.text ?? "";
  } finally {
    await esbuild.stop();
  }
}

/** No bundler can follow the UMD build of jsonc-parser. Its ES modules import each other without an extension. */
const withoutUmd = (url: string): string =>
  url.replace(
    /(\/jsonc-parser\/(?:[\d.]+\/)?lib)\/(?:umd|esm)\/([\w/-]+)(?:\.js)?$/,
    "$1/esm/$2.js",
  );

// Finds modules as the runtime does, and reads them itself: an executable can have them inside.
const ownFiles: Plugin = {
  name: "own files",
  setup(build) {
    build.onResolve({ filter: /.*/ }, ({ path, resolveDir, importer, kind }) => {
      // Invariants import `ovid/sim`, whose `simulate` would bring in all that reads files, and the bundler.
      const isSearch = kind === "dynamic-import" && importer.endsWith("/sim/simulate/simulate.ts");
      // Some deprecated names of `ovid` load the bundler on demand.
      const isForBoxes = path.startsWith("node:") || path === "esbuild";
      if (isForBoxes || isSearch) return { path, namespace: "node" };
      const url = /^(\.{0,2}\/|file:)/.test(path)
        ? new URL(path, toFileUrl(`${resolveDir}/`)).href
        : import.meta.resolve(path);
      if (url.startsWith("file:")) return { path: fromFileUrl(withoutUmd(url)) };
      // Only modules of users' own name their origin.
      const text = `Cannot put ${path} into a page, expected a file`;
      return /^(https?|jsr|npm|data):/.test(path)
        ? { errors: [{ text }] }
        : { path, namespace: "node" };
    });
    // What only boxes need is never called in a page.
    build.onLoad({ filter: /.*/, namespace: "node" }, () => ({ contents: "module.exports = {}" }));
    build.onLoad({ filter: /.*/, namespace: "file" }, async ({ path }) => {
      // Messages in fifty languages would be half of the program.
      const isLocales = /\/zod\/.*\/locales\/index\.js$/.test(path);
      return {
        contents: isLocales
          ? 'export { default as en } from "./en.js"'
          : await Deno.readTextFile(path),
        loader: /\.[cm]?tsx?$/.test(path) ? "ts" : path.endsWith(".json") ? "json" : "js",
        resolveDir: dirname(path),
      };
    });
  },
};
