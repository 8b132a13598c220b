// Checks the imports between layers: only downwards, never up or sideways. Neither files nor folders may import each
// other in a circle. The table below matches the one in docs/ARCHITECTURE.md. Nor may the core import an extra
// (extras.ts). With --sizes, it also prints the lines of each part.

import { dirname, join, toFileUrl } from "@std/path";
import { countLines, findExtrasInCore, findStalePaths } from "./extras.ts";
import { conclude, type FileGraph, projectFiles, ROOT, runDeno } from "./files.ts";

interface Layer {
  /** The other layers that it may import. */
  readonly below: readonly string[];
  /** The rule in words, for error messages. */
  readonly rule: string;
}

const CORE = ["core", "core/host", "core/config"];
const PURE = [...CORE, "agents"];
const SIM = [...PURE, "transport", "sim"];
const LIBRARY = [
  ...SIM,
  "sim/scenarios",
  "sim/simulate",
  "web",
  "box",
  "admin",
  "client",
  "master",
  "master/maelstrom",
  "master/bench",
];

/** By folder. A file belongs to the deepest of these folders that it lies in. */
const LAYERS: Readonly<Record<string, Layer>> = {
  "core": { below: [], rule: "imports nothing of the project" },
  "core/host": { below: ["core"], rule: "may import the contract and core/data/ only" },
  "core/config": { below: ["core"], rule: "may import the contract and core/data/ only" },
  "agents": { below: ["core", "core/host"], rule: "may import core/ only, without its config/" },
  "transport": { below: ["core"], rule: "knows envelopes, not agents: it may import core/ only" },
  "box": { below: [...PURE, "transport"], rule: "drives the host: not sim/, nothing above" },
  "admin": {
    below: [...PURE, "transport", "box", "client"],
    rule: "runs a grid: it may import box/, client/ and what is below them",
  },
  "sim": { below: [...PURE, "transport"], rule: "drives the host: not box/, nothing above" },
  "sim/scenarios": { below: SIM, rule: "may import the simulator and what is below it" },
  "sim/simulate": {
    below: [...SIM, "box", "admin"],
    rule: "simulates a grid file: it may import the simulator, and what loads a grid",
  },
  "web": { below: SIM, rule: "may import the simulator and what is below it" },
  // A client runs the same agent that the simulator tests, so both use the same protocol.
  "client": {
    below: [...PURE, "transport"],
    rule: "reaches a grid by wire only: no box/, no sim/",
  },
  "master": {
    below: [...CORE, "transport"],
    rule: "drives a grid from outside, by wire only: it may import core/ and transport/",
  },
  "master/maelstrom": { below: [...SIM, "master"], rule: "runs foreign nodes: no box/" },
  "master/bench": {
    below: [...PURE, "transport", "client"],
    rule: "measures boxes from outside: no box/, no sim/",
  },
  "cli": {
    below: [...LIBRARY, "mod.ts"],
    rule: "may import every layer, but no test, tool or example",
  },
  "mod.ts": { below: LIBRARY, rule: "may re-export every layer but cli/" },
  "examples": { below: ["mod.ts"], rule: "may import ovid and its own files only" },
  "tests/binary": {
    below: ["tests/ports.ts", "tests/eventually.ts", "tests/built_once.ts"],
    rule: "tries what users run: it imports no product code",
  },
  "tests/built_once.ts": { below: [], rule: "stands alone" },
  "tests/eventually.ts": { below: [], rule: "stands alone" },
  "tests/ports.ts": { below: [], rule: "stands alone" },
};

/** The folders within a folder, lowest first. Each may import only those before it. */
const FOLDER_ORDERS: Readonly<Record<string, readonly string[]>> = {
  "core": [
    "data",
    "text",
    "schema",
    "schema/state",
    "contract",
    "schema/fields",
    "grid",
    "messages",
    "activities",
    "schema/updates",
    "definitions",
    "meaning",
    "schema/field_check",
    "workflow",
    "config",
    "host",
  ],
  "core/host": [
    "disk",
    "records",
    "legacy",
    "journal",
    "rows",
    "index",
    "store",
    "state",
    "requests",
    "collections",
    "work",
    "transfer",
    "inspect",
    "replay_check",
    "handlers",
    "scheduling",
  ],
  "agents/gobby": ["machine", "legacy", "server", "client", "gateway"],
  "agents/replicated": ["gather", "proxy", "handover", "log", "restore", "executor"],
};

/** Every import that goes up among the folders of {@linkcode FOLDER_ORDERS}, and every folder that they lack. */
export function findOutOfOrder(graph: FileGraph): string[] {
  const problems = new Set<string>();
  for (const [parent, order] of Object.entries(FOLDER_ORDERS)) {
    const pattern = new RegExp(`^${parent}/([^/]+)/`);
    const folderOf = (path: string) =>
      order.findLast((folder) => path.startsWith(`${parent}/${folder}/`)) ??
        pattern.exec(path)?.[1];
    for (const [from, imports] of graph) {
      const own = folderOf(from);
      if (own === undefined || layerOf(from) === "tests") continue;
      if (!order.includes(own)) {
        problems.add(`${parent}/${own}/ has no place in FOLDER_ORDERS of tools/layers.ts`);
        continue;
      }
      for (const to of imports) {
        const other = folderOf(to) ?? own;
        if (order.indexOf(other) > order.indexOf(own)) {
          problems.add(`${from} imports ${to}: ${own}/ is below ${other}/`);
        }
      }
    }
  }
  return [...problems];
}

/** The layer of a file: a key of the table, or one of the unrestricted ones, `tests` and `tools`. */
function layerOf(path: string): string {
  const folders = Object.keys(LAYERS).filter((layer) => `${path}/`.startsWith(`${layer}/`));
  const layer = folders.at(-1) ?? path.split("/", 1)[0] ?? path;
  if (/^(examples|tests)\b/.test(layer)) return layer;
  if (/_test\.ts$/.test(path)) return "tests";
  // What users import: each mod.ts. The version is in deno.json.
  return path.endsWith("/mod.ts") || layer === "deno.json" ? "mod.ts" : layer;
}

function mayImport(from: string, to: string): boolean {
  const importer = layerOf(from);
  const imported = layerOf(to);
  // An example does not import another one.
  const isApart = importer === "examples" && from.split("/")[1] !== to.split("/")[1];
  if (importer === imported) return !isApart;
  return LAYERS[importer]?.below.includes(imported) ?? true;
}

/** Every import that the table forbids, as `core/contract/agent.ts imports box/box.ts: core/ imports nothing of the project`. */
export function findForbidden(graph: FileGraph): string[] {
  const problems: string[] = [];
  for (const [from, imports] of graph) {
    const layer = layerOf(from);
    if (layer === "tests" || layer === "tools") continue;
    const rule = LAYERS[layer]?.rule;
    if (rule === undefined) {
      problems.push(`${from} is in no layer, expected one of ${Object.keys(LAYERS).join(", ")}`);
      continue;
    }
    const name = layer === "mod.ts" ? layer : `${layer}/`;
    for (const to of imports) {
      if (!mayImport(from, to)) problems.push(`${from} imports ${to}: ${name} ${rule}`);
    }
  }
  return problems;
}

/** Each import cycle once, as `Circle: a.ts -> b.ts -> a.ts`. */
export function findCircles(graph: FileGraph): string[] {
  const circles: string[] = [];
  const done = new Set<string>();
  function visit(path: string, trail: readonly string[]): void {
    const start = trail.indexOf(path);
    if (start >= 0) {
      circles.push(`Circle: ${[...trail.slice(start), path].join(" -> ")}`);
      return;
    }
    if (done.has(path)) return;
    for (const to of graph.get(path) ?? []) visit(to, [...trail, path]);
    done.add(path);
  }
  for (const path of graph.keys()) visit(path, []);
  return circles;
}

/**
 * The imports between the folders of the product. A folder that has others inside is no unit: each of its own files
 * stands for itself.
 */
export function betweenFolders(graph: FileGraph): FileGraph {
  const files = [...graph.keys()].filter((path) => !["tests", "tools"].includes(layerOf(path)));
  const parents = new Set(files.map((path) => dirname(dirname(path))));
  const unitOf = (path: string) => parents.has(dirname(path)) ? path : `${dirname(path)}/`;
  const units = Array.from(Map.groupBy(files, unitOf), ([unit, paths]) => {
    const imports = paths.flatMap((path) => graph.get(path) ?? []);
    const others = new Set(imports.map(unitOf)).difference(new Set([unit]));
    return [unit, [...others]] as const;
  });
  return new Map(units);
}

/** The part of `deno info --json` that we use. */
interface ModuleInfo {
  readonly specifier: string;
  readonly error?: string;
  readonly dependencies?: readonly {
    readonly isDynamic?: boolean;
    readonly code?: { readonly specifier?: string };
    readonly type?: { readonly specifier?: string };
  }[];
}

/** Reads the import graph of `files` below `root`, the same without `import()`, and the errors of unreadable files. */
export async function readGraph(
  root: string,
  files: readonly string[],
): Promise<{ graph: FileGraph; eager: FileGraph; errors: string[] }> {
  const base = toFileUrl(`${root}/`);
  const imports = files.map((path) => `import ${JSON.stringify(new URL(path, base).href)};`);
  // In a file, since Linux allows an argument only 128 KiB.
  const all = await Deno.makeTempFile({ suffix: ".ts" });
  await Deno.writeTextFile(all, imports.join("\n"));
  const info: { modules: readonly ModuleInfo[] } = JSON.parse(
    await runDeno(["info", "--json", all], "", root).finally(() => Deno.remove(all)),
  );
  const here = (specifier: string | undefined) =>
    specifier?.startsWith(base.href) ? decodeURIComponent(specifier.slice(base.href.length)) : "";
  const graph = new Map<string, readonly string[]>();
  const eager = new Map<string, readonly string[]>();
  const pathsOf = (dependencies: ModuleInfo["dependencies"] = []) =>
    dependencies.map(({ code, type }) => here(code?.specifier ?? type?.specifier)).filter((to) =>
      to !== ""
    );
  const errors: string[] = [];
  for (const module of info.modules) {
    const path = here(module.specifier);
    if (path === "") continue;
    if (module.error !== undefined) errors.push(`Cannot load ${path}: ${module.error}`);
    graph.set(path, pathsOf(module.dependencies));
    eager.set(path, pathsOf(module.dependencies?.filter(({ isDynamic }) => !isDynamic)));
  }
  return { graph, eager, errors };
}

if (import.meta.main) {
  const files = (await projectFiles(ROOT)).filter((path) => /(?<!\.d)\.ts$/.test(path));
  const { graph, eager, errors } = await readGraph(ROOT.replace(/\/$/, ""), files);
  if (Deno.args.includes("--sizes")) {
    const sizes = countLines(files, (path) => Deno.readTextFileSync(join(ROOT, path)));
    for (const [part, lines] of [...sizes].sort()) console.log(String(lines).padStart(7), part);
  }
  conclude([
    ...errors,
    ...findForbidden(graph),
    ...findOutOfOrder(graph),
    ...findExtrasInCore(graph, eager),
    ...findStalePaths(files),
    ...new Set([graph, betweenFolders(graph)].flatMap(findCircles)),
  ]);
}
