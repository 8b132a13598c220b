// `deno task pack`: writes the program and the client library as an npm package, as a folder and as an archive.

import { dirname, join, resolve } from "@std/path";
import { version } from "../../cli/shell/self.ts";
import { readArguments } from "../arguments.ts";
import { bundleClient, bundleProgram, type Files } from "../binary/bundle.ts";
import { BUNDLER, BUNDLER_EXECUTABLE, BUNDLER_MAIN } from "../binary/bundler.ts";
import { launchScript } from "../binary/self_extractor.ts";
import { typeFiles, TYPES } from "../binary/types.ts";
import { config, ENTRY_POINTS, projectFiles, ROOT } from "../files.ts";
import { declarationFiles } from "./declarations.ts";

/** The runtime that the program needs. */
const denoVersion = "2.9.5";

/** What a module of the package exports. Only the program can run those for agents and simulations, so they just have types. */
function exported([name, path]: [string, string]) {
  const types = path.replace(/^\.\/(.*)\.ts$/, "./types/$1.d.ts");
  return [name, name === "./client" ? { types, default: "./client.js" } : { types }];
}

function manifest(): string {
  const { license, imports } = config;
  const versionOf = (name: string) => imports[name]?.replace(`npm:${name}@`, "");
  const value = {
    name: "ovid",
    version,
    description: "Distributed services in TypeScript: a lock service, replication, a simulator",
    keywords: ["distributed", "lock", "leader-election", "cron", "paxos", "simulation"],
    license,
    type: "module",
    bin: { ovid: "ovid" },
    exports: {
      ...Object.fromEntries(Object.entries(config.exports).map(exported)),
      "./package.json": "./package.json",
    },
    engines: { node: ">=18" },
    dependencies: { zod: versionOf("zod") },
    // The client needs neither.
    optionalDependencies: { deno: denoVersion, esbuild: versionOf("esbuild") },
  };
  return `${JSON.stringify(value, undefined, 2)}\n`;
}

/** Leads the links of a page to the sources that the package has for `ovid test --check`. */
function linkSources(page: string): string {
  return page.replaceAll(
    /\]\(((?:\.\.\/)+)(agents|core|transport)\b/g,
    `](\$1lib/${TYPES}/source/$2`,
  );
}

/** The files of the package, by name. */
async function packageFiles(): Promise<Files> {
  const read = (path: string) => Deno.readFile(join(ROOT, path));
  const text = (path: string) => Deno.readTextFile(join(ROOT, path));
  const encode = (text: string) => new TextEncoder().encode(text);
  const program = new Map([...await bundleProgram(), ...await typeFiles()]);
  program.delete(BUNDLER_EXECUTABLE);
  program.delete(BUNDLER_MAIN);
  program.set(BUNDLER, await read("tools/npm/esbuild.js"));
  const types = await declarationFiles(ENTRY_POINTS);
  const launch = await launchScript();
  const pages = new Map<string, Uint8Array>();
  for (const path of await projectFiles(ROOT)) {
    if (!/^(docs|examples)\//.test(path)) continue;
    pages.set(
      path,
      path.endsWith(".md") ? encode(linkSources(await text(path))) : await read(path),
    );
  }
  const command = (await text("tools/npm/ovid.sh")).replace("@LAUNCH@\n", () => launch);
  return new Map([
    ["package.json", encode(manifest())],
    ["README.md", encode((await text("tools/npm/README.md")).replaceAll("](../../", "]("))],
    ["LICENSE", await read("LICENSE")],
    ...pages,
    ["ovid", encode(command)],
    ["client.js", await bundleClient()],
    ...Array.from(types, ([name, text]): [string, Uint8Array] => [`types/${name}`, encode(text)]),
    ...Array.from(program, ([name, bytes]): [string, Uint8Array] => [`lib/${name}`, bytes]),
  ]);
}

/** Packs a folder as npm would publish it, and returns the path of the archive beside it. */
async function pack(folder: string): Promise<string> {
  const beside = dirname(folder);
  const { success, stdout, stderr } = await new Deno.Command("npm", {
    args: ["pack", "--silent", "--pack-destination", beside, folder],
  }).output();
  const decoder = new TextDecoder();
  if (!success) throw new Error(`Cannot pack ${folder}: ${decoder.decode(stderr)}`);
  return join(beside, decoder.decode(stdout).trim());
}

if (import.meta.main) {
  const folder = resolve(readArguments("[--out FOLDER]").value("out") ?? join(ROOT, "dist", "npm"));
  const files = await packageFiles();
  await Deno.remove(folder, { recursive: true }).catch(() => {});
  for (const [name, bytes] of files) {
    const path = join(folder, name);
    await Deno.mkdir(dirname(path), { recursive: true });
    await Deno.writeFile(path, bytes, { mode: name === "ovid" ? 0o755 : 0o644 });
  }
  // npm links a folder without installing the packages that it needs, so it can only install the archive.
  const archive = await pack(folder);
  console.log(`${folder}: ${files.size} files of ovid ${version}, for npm publish`);
  console.log(`To use it in a Node project: npm install ${archive}`);
}
