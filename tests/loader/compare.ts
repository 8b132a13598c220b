// Runs drawn projects with the real tsx, and with Ovid: in a box and in an activity process, each at
// the start and after a reload. One box runs a batch of projects.

import { messageOf } from "../../core/error.ts";
import { Project, teller } from "../e2e/shared/packages_support.ts";
import { freePorts } from "../e2e/shared/support.ts";
import { flow, npmInstall } from "../e2e/plugins/typescript_support.ts";
import { drawProject } from "./draw.ts";
import { filesOf, finisher, packageMark, recorder } from "./files.ts";

/** The reports of each project, by its name. */
type Reports = Record<string, string[]>;

export interface Comparison {
  /** How many projects tsx has run. */
  compared: number;
  /** The seeds whose projects tsx cannot run, each with its error. */
  readonly skipped: string[];
  readonly differences: string[];
}

const nameOf = (seed: number): string => `p${seed}`;

/** Divides `count` seeds into the batches that one box runs. */
export function batchesOf(from: number, count: number): number[][] {
  const seeds = Array.from({ length: count }, (_, at) => from + at);
  return [...Map.groupBy(seeds, (_, at) => Math.floor(at / 20)).values()];
}

export function writeProject(folder: Project, seed: number): void {
  const name = nameOf(seed);
  const { files, links } = filesOf(drawProject(seed), name);
  const run = `import "./recorder.ts"; import "./src/m0.ts";
(${finisher})("${name}").then((reports) => console.log(JSON.stringify(reports)));`;
  const all = Object.entries({ ...files, "recorder.ts": recorder, "run.ts": run });
  folder.write(Object.fromEntries(all.map(([path, text]) => [`${name}/${path}`, text])));
  for (const [path, target] of Object.entries(links)) folder.link(`${name}/${path}`, target);
}

/** A folder in which tsx is installed. */
export async function installTsx(): Promise<Project> {
  const home = new Project().write({ "package.json": {} });
  await home.install(...npmInstall, "tsx@4.23.18");
  return home;
}

async function runWithTsx(tsx: Project, folder: Project, name: string): Promise<string[] | Error> {
  const args = ["--import", tsx.file("node_modules/tsx/dist/loader.mjs"), "run.ts"];
  const output = await new Deno.Command("node", { args, cwd: folder.file(name) }).output();
  const [stdout, stderr] = [output.stdout, output.stderr].map((it) => new TextDecoder().decode(it));
  if (!output.success) return new Error(/^\w*Error.*/m.exec(stderr)?.[0]);
  const reports: string[] = JSON.parse(stdout);
  // With "type": "module", tsx does so for an imported .cts file that is required in a circle.
  const again = reports.find((line, at) => line.endsWith(" begins") && reports.indexOf(line) < at);
  return again === undefined ? reports : new Error(`${again} twice`);
}

function serviceFiles(names: readonly string[], version: number): Record<string, string> {
  const imports = names.map((name) => `import "./${name}/src/m0.ts";`).join("\n");
  return {
    "recorder.ts": recorder,
    "all.ts": `import "./recorder.ts"; ${imports}
export const version = ${version}, reports = {};
for (const name of ${JSON.stringify(names)}) reports[name] = await (${finisher})(name);`,
    "a.ts": teller('import * as all from "./all.ts";', "JSON.stringify({ ...all })"),
    "work.ts":
      'import * as all from "./all.ts"; export default { work: async () => ({ ...all }) };',
  };
}

/** The reports in each way of loading. */
async function runWithOvid(folder: Project, names: string[]): Promise<Record<string, Reports>> {
  const box = `127.0.0.1:${freePorts(1)[0]}`;
  const job = { type: "./flow.ts", activities: "./work.ts", box };
  folder.write({ "grid.json": { a: { type: "./a.ts", box }, job }, "flow.ts": flow });
  folder.write(serviceFiles(names, 1));
  await using running = folder.start("box", "grid.json", "--watch");
  await running.up();
  const ask = async (version: number) => {
    const start = JSON.stringify({ type: "start", key: `${version}`, input: null, wait: true });
    const answer = await folder.fine("send", "grid.json", "job", start, "--timeout", "120000");
    const { output } = JSON.parse(answer.slice(answer.indexOf("{")));
    const both = [JSON.parse(await folder.ask("grid.json")), output];
    if (both.some((each) => each?.version !== version)) throw new Error(answer + running.stderr);
    return both.map(({ reports }) => reports);
  };
  const [inBox, inActivity] = await ask(1);
  folder.write({ "all.ts": serviceFiles(names, 2)["all.ts"] });
  await running.until("both are reloaded", () => {
    if (/Cannot/.test(running.stderr)) throw new Error(running.stderr);
    return ["a.ts", "work.ts"].every((file) =>
      new RegExp(`reloaded .*${file}`).test(running.stderr)
    );
  });
  const [reloaded, reloadedActivity] = await ask(2);
  return {
    "a box": inBox,
    "an activity": inActivity,
    "a box after a reload": reloaded,
    "an activity after a reload": reloadedActivity,
  };
}

/** The first difference of each project. A batch that fails as a whole is halved. */
async function differencesIn(folder: Project, expected: Reports): Promise<string[]> {
  const names = Object.keys(expected);
  if (names.length === 0) return [];
  const ways = await runWithOvid(folder, names).catch((error) => new Error(messageOf(error)));
  await Deno.remove(folder.file(".ovid"), { recursive: true }).catch(() => {});
  if (ways instanceof Error) {
    if (names.length === 1) return [`${names[0]} fails: ${ways.message}`];
    const entries = Object.entries(expected);
    const first = Object.fromEntries(entries.splice(0, names.length / 2));
    const found = await differencesIn(folder, first);
    found.push(...await differencesIn(folder, Object.fromEntries(entries)));
    return found.length > 0 ? found : [`${names} fail together: ${ways.message}`];
  }
  return names.flatMap((name) =>
    Object.entries(ways).flatMap(([way, reports]) => {
      const counts = (line: string) => !way.includes("reload") || !line.startsWith(packageMark);
      const [found, wanted] = [reports[name], expected[name]].map((all) => all.filter(counts));
      const at = [...wanted, "the end"].findIndex((line, at) => line !== (found[at] ?? "the end"));
      return at < 0
        ? []
        : `${name}, in ${way}: report ${at} is "${found[at]}", not "${wanted[at]}"`;
    }).slice(0, 1)
  );
}

/** @param spoil Changes the projects' files after tsx has run them, for a canary. */
export async function compare(
  tsx: Project,
  seeds: readonly number[],
  spoil?: (folder: Project) => void,
): Promise<Comparison> {
  using folder = new Project();
  const expected: Reports = {};
  const skipped: string[] = [];
  for (const seed of seeds) {
    writeProject(folder, seed);
    const reports = await runWithTsx(tsx, folder, nameOf(seed));
    if (reports instanceof Error) skipped.push(`${nameOf(seed)}: ${reports.message}`);
    else expected[nameOf(seed)] = reports;
  }
  spoil?.(folder);
  const differences = await differencesIn(folder, expected);
  return { compared: Object.keys(expected).length, skipped, differences };
}
