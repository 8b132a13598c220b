// `ovid play`: a page in which a simulated grid runs, and in which one can kill its boxes by hand.

import { builtInScenarios, caseScenarios } from "../../sim/scenarios/registry.ts";
import { importsForPage } from "./page_imports.ts";
import { bundleForBrowser, htmlPage, programs } from "../../web/viewer/page.ts";
import { type Command, exitCodes, type ParsedArguments, readSeed } from "../shell/command.ts";
import { writeOutput } from "../shell/files.ts";
import { answerPage, pageFlag, servePages } from "../shell/page_server.ts";
import { findScenario } from "./call.ts";
import { resolve, toFileUrl } from "@std/path";
import { findBelow } from "../../box/start/loader.ts";
import { encodeData } from "../../core/data/data.ts";
import type { Exhibit } from "../../web/viewer/play.ts";
import { print } from "../shell/output.ts";
import { loadSimulation } from "../../sim/simulate/load.ts";
import { readSimulatedGrid, runPluginsFlag } from "./grid_scenario.ts";
import { requireRightCode } from "../../admin/code_check.ts";

export const command: Command = {
  name: "play",
  synopsis: "SCENARIO|GRID [SEED]",
  doc:
    `Prints the address of a page on this machine. The simulation runs in the page itself, in slow motion: kill boxes,
cut links, take disks, and see what the clients are told. You can undo every step, and the page shows a command that
repeats the run. Load the page again after you have changed an agent.
Plugins run in your browser and in this program. A grid that asks for a sandbox needs --run-plugins.

Without SEED, the only faults are yours. With SEED, the run also has the faults of that seed, as in ovid sim.`,
  words: [...builtInScenarios.keys(), ...caseScenarios.keys()],
  operands: [1, 2],
  alternatives: [["port", "file"]],
  flags: {
    ...pageFlag,
    "--file FILE": "Write the page to FILE, which needs no server, and end",
    ...runPluginsFlag,
  },
  examples: {
    "ovid play vr": { doc: "Kill the primary of a replicated store", serves: "http://" },
    "ovid play examples/guide/05_two_copies/broken.json --file two_copies.html":
      "A page to send to somebody",
  },
  async run(call) {
    const [name = "", seed] = call.operands;
    if (seed !== undefined) readSeed(seed);
    // Load the scenario once, so that its errors appear before a browser asks for the page.
    await findScenario(name, call);
    const path = call.value("file");
    if (path === undefined) return await serve(call, () => pageOf(call));
    await writeOutput(path, await pageOf(call));
    print(`wrote ${path}`);
    return exitCodes.fine;
  },
};

async function pageOf(call: ParsedArguments): Promise<string> {
  const [name = "", seed] = call.operands;
  const start = seed === undefined ? {} : { start: `${name}/${readSeed(seed)}&faults` };
  return htmlPage({
    title: `${name} - ovid play`,
    without: `\`ovid sim ${name}\` prints a run as text.`,
    script: await playProgram([{ name, ...start }], call),
  });
}

/** Serves the page. Each request rebuilds it from the current files. */
async function serve(call: ParsedArguments, page: () => Promise<string>): Promise<number> {
  // Pages are built one at a time: they share a bundler, which stops when any build finishes.
  let last: Promise<unknown> = Promise.resolve();
  return await servePages(call, "/", async ({ url }) => {
    if (new URL(url).pathname !== "/") return new Response(null, { status: 404 });
    const made = last.then(page);
    last = made.catch(() => {});
    return await answerPage(made);
  });
}

/** A built-in name, grid file or module to play, with optional settings for its page. */
export type ExhibitRequest = Pick<Exhibit, "name"> & Partial<Omit<Exhibit, "scenario">>;

/**
 * Bundles the browser script that plays the given scenarios.
 *
 * @throws {BadGridError} if a grid cannot be simulated.
 */
export async function playProgram(
  shown: readonly ExhibitRequest[],
  call: ParsedArguments,
): Promise<string> {
  const source = new ScriptImports();
  const shows: string[] = [];
  for (const { name, ...settings } of shown) {
    shows.push(
      `...[${await showOf(name, call, source)}].flat().map((show) => (` +
        `{ ...show, ...${JSON.stringify(settings)} }))`,
    );
  }
  const play = source.import("play", programs.play);
  const program = `${source.imports}${play}([${shows.join(", ")}]);`;
  return await bundleForBrowser(program, [importsForPage(source.usersFiles)]);
}

/** The source of an expression that builds the `Exhibit` for `name` in the browser. */
async function showOf(name: string, call: ParsedArguments, source: ScriptImports): Promise<string> {
  const shows = new URL("./shows.ts", import.meta.url);
  const quoted = JSON.stringify(name);
  if (builtInScenarios.has(name) || caseScenarios.has(name)) {
    return `${source.import("builtInShow", shows)}(${quoted})`;
  }
  const fromFile = (path: string) => source.importDefault(resolve(path));
  if (!name.endsWith(".json")) {
    return `${source.import("scenarioShow", shows)}(${quoted}, ${fromFile(name)})`;
  }
  const file = await readSimulatedGrid(name, call);
  const parts = await loadSimulation(file);
  await requireRightCode("simulate", file.path, file);
  const { grid, simulation, workload, model, invariants } = parts;
  const own = (path: unknown) => fromFile(findBelow(String(path), resolve(name)));
  const types = [...file.loaded.types].flatMap(([type, { file }]) =>
    file === undefined ? [] : `${JSON.stringify(type)}: ${fromFile(file)}`
  );
  const invariantEntries = invariants.map(({ name }) => `${JSON.stringify(name)}: ${own(name)}`);
  const standIns = Object.entries(simulation.activities ?? {}).map(([agent, path]) =>
    `${JSON.stringify(agent)}: ${own(path)}`
  );
  return `${source.import("gridShow", shows)}(${quoted}, {
    name: ${JSON.stringify(parts.name)},
    grid: ${JSON.stringify(encodeData(grid))},
    simulation: ${JSON.stringify(simulation)},
    types: { ${types.join(", ")} },
    scriptedClients: [${(simulation.scriptedClients ?? []).map(own).join(", ")}],
    invariants: { ${invariantEntries.join(", ")} },
    ${standIns.length === 0 ? "" : `standIns: { ${standIns.join(", ")} },`}
    ${workload === undefined ? "" : `workload: ${own(simulation.workload)},`}
    ${model === undefined ? "" : `model: ${own(simulation.model)},`}
  })`;
}

/** Collects the import statements of the generated script, and gives each a local name. */
class ScriptImports {
  imports = "";
  readonly usersFiles: string[] = [];
  #count = 0;

  importDefault(usersFile: string): string {
    this.usersFiles.push(usersFile);
    return this.import("default", toFileUrl(usersFile));
  }

  import(name: string, from: URL): string {
    const local = `import${this.#count++}`;
    this.imports += `import { ${name} as ${local} } from ${JSON.stringify(from.href)};\n`;
    return local;
  }
}
