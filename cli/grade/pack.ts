// `ovid pack`: writes an assignment as an archive for a service that grades submissions.

import { createRequire } from "node:module";
import { basename, dirname, join, relative, resolve } from "@std/path";
import { strToU8, type Zippable, zipSync } from "fflate";
import { importGraph } from "../../box/plugins/graph.ts";
import { isPlain } from "../../box/plugins/import.ts";
import { isInstalled } from "../../box/plugins/project.ts";
import { quote } from "../../core/text/wording.ts";
import { printable } from "../../core/text/escape.ts";
import { readTests } from "../../master/grader.ts";
import { formatSkipped } from "../../master/report.ts";
import { configFile, selfCommand } from "../shell/self.ts";
import { blameUser, type Command, exitCodes, UsageError } from "../shell/command.ts";
import { fileError, writeOutput } from "../shell/files.ts";
import { isWithin } from "../export/files.ts";
import { CarriedPackages, needsProject, ownModules } from "../export/packages.ts";
import { labFlag, readLab } from "./launcher.ts";
import { print, printError } from "../shell/output.ts";
import { isBuilt, requireUnix } from "../../box/system.ts";

// Gradescope extracts the archive to /autograder/source. The executable unpacks itself at its first
// start, so this script starts it once for all submissions.
const setup = `#!/bin/sh
# Gradescope runs this once, when it builds the image.
cd "$(dirname "$0")" || exit
[ ! -f lab/setup.sh ] || sh lab/setup.sh || exit
chmod +x ovid
[ ! -d node_modules ] || chmod -R +x node_modules
OVID_CACHE=$PWD/cache ./ovid --version
`;

const serversFlags = `--process submission/process --build --untrusted \\
  --submission-id "$id"`;

const runAutograder = (flags: string) =>
  `#!/bin/sh
# Gradescope runs this for each submission, in /autograder. It stops a run after 10 minutes, and then shows no results.
chmod 700 . # Submissions run as another user.
chmod -R +x submission # An upload has lost this.
export OVID_CACHE="$PWD/source/cache"
id=$(grep -o '"id": *[0-9]*' submission_metadata.json | head -n 1 | tr -dc 0-9)
timeout -k 10 570 source/ovid grade source/lab ${flags} \\
  --report gradescope=results/results.json
[ -f results/results.json ]
`;

const executableBytesMin = 10_000_000;
const executable = { os: 3, attrs: 0o100755 << 16 } as const;

export const command: Command = {
  name: "pack",
  synopsis: "LAB --gradescope",
  doc:
    `LAB is a folder of tests, such as ovid new lab writes. The archive contains it, this program, and the scripts that
Gradescope runs. It fits Gradescope's defaults of half a processor, 768 MB and 10 minutes. If LAB has a setup.sh, it is
run when Gradescope builds the image: it installs the languages of your students.`,
  operands: [1, 1],
  flags: {
    "--gradescope": "Write an autograder for Gradescope",
    ...labFlag,
    "--out FILE": "Output file; default: LAB.zip in this folder",
  },
  examples: {
    "ovid pack chat --gradescope": {
      doc: "Writes chat.zip. Upload it under Configure Autograder",
      after: ["ovid new lab chat"],
      // Run from its sources, the command exits with 2 unless an executable has been built.
      code: [0, 2],
    },
  },
  async run(call) {
    requireUnix("pack a lab");
    const [lab = ""] = call.operands;
    if (!call.has("gradescope")) throw new UsageError("Cannot pack without --gradescope");
    const out = call.value("out") ?? `${basename(resolve(lab))}.zip`;
    const named = readLab(call) === undefined ? "" : ` --lab ${call.value("lab")}`;
    const { scripts, simulations, skipped } = await readTests(lab).catch(blameUser);
    for (const file of skipped) printError(`ovid: ${formatSkipped(file)}`);
    if (scripts.length + simulations.length === 0) {
      throw new UsageError(`Cannot pack ${quote(lab)}: it has no tests`);
    }
    if (scripts.length > 0 && simulations.length > 0) {
      const [{ name = "" } = {}] = simulations;
      throw new UsageError(
        `Cannot pack ${quote(lab)}: it has scripts for servers and, in ${name}.json, ` +
          "a simulation of agents, expected one kind of tests",
      );
    }
    if (named !== "" && scripts.length === 0) {
      throw new UsageError(`Cannot use --lab: ${quote(lab)} has no scripts`);
    }
    const flags = scripts.length > 0 ? serversFlags + named : "--agents submission --jobs 1";
    const files: Zippable = {
      "setup.sh": script(setup),
      "run_autograder": script(runAutograder(flags)),
      ...await programFiles(),
    };
    try {
      for await (const path of filesBelow(lab)) {
        if (resolve(path) !== resolve(out)) {
          files[`lab/${relative(lab, path)}`] = await Deno.readFile(path);
        }
      }
    } catch (error) {
      throw fileError(`read folder ${quote(lab)}`, error, "folder");
    }
    if (simulations.length > 0) await addPackages(files, resolve(lab));
    await writeOutput(out, zipSync(files), { mode: 0o600 });
    print(`wrote ${printable(out)}`);
    return exitCodes.fine;
  },
};

/**
 * Adds the packages that the lab's simulations import, in place of the lab's own node_modules and
 * deno.json.
 */
async function addPackages(files: Zippable, lab: string): Promise<void> {
  const paths = Object.keys(files).filter((name) => name.startsWith("lab/"))
    .map((name) => join(lab, relative("lab", name))).filter((path) => !isInstalled(path));
  const grids = paths.filter((path) => path.endsWith(".json")).map((path) =>
    Deno.readTextFileSync(path)
  );
  const modules: string[] = [];
  for (const path of paths.filter((each) => /\.m?[jt]s$/.test(each))) {
    const isNamed = grids.some((text) => text.includes(`${basename(path)}"`));
    if (isNamed && !isPlain(path)) modules.push(path);
  }
  const graph = await importGraph(modules).catch(blameUser);
  if (!needsProject(graph)) return;
  const outside = ownModules(graph).find((module) => !isWithin(lab, module));
  if (outside !== undefined) {
    throw new UsageError(
      `Cannot pack ${quote(lab)}: it imports ${quote(outside)}, which is outside of it`,
    );
  }
  for (const name of Object.keys(files)) {
    if (/^lab\/(.*\/)?(node_modules\/|deno\.jsonc?$)/.test(name)) delete files[name];
  }
  const packages = new CarriedPackages(graph);
  for (const [path, text] of packages.ownMap(lab)) {
    files[`lab/${relative(lab, path)}`] = strToU8(text);
  }
  for (const [path, bytes] of packages.whole(lab)) files[`lab/${relative(lab, path)}`] = bytes;
}

function script(text: string): Zippable[string] {
  return [new TextEncoder().encode(text), executable];
}

async function* filesBelow(folder: string): AsyncGenerator<string> {
  for await (const { name } of Deno.readDir(folder)) {
    if (name.startsWith(".")) continue;
    const path = join(folder, name);
    // An entry may be a link to a folder.
    if ((await Deno.stat(path)).isDirectory) yield* filesBelow(path);
    else yield path;
  }
}

/** The files of this program, which starts as `ovid`. */
async function programFiles(): Promise<Zippable> {
  const { os, arch } = Deno.build;
  if (os !== "linux" || arch !== "x86_64") {
    throw new UsageError(
      `Gradescope needs the executable for linux on x86_64, this one is for ${os} on ${arch}`,
    );
  }
  const path = isBuilt ? selfCommand([]).command : join(dirname(configFile()), "dist", "ovid");
  const bytes = await Deno.readFile(path).catch(() => new Uint8Array());
  // The executable is already compressed, so the archive stores it as it is.
  if (bytes.length >= executableBytesMin) return { ovid: [bytes, { ...executable, level: 0 }] };
  if (isBuilt) return { ovid: [bytes, executable], ...await packageFiles(dirname(path)) };
  throw new UsageError(
    `There is no executable ${quote(path)}. Run deno task compile in Ovid's folder to build it`,
  );
}

/**
 * The files that the npm package's command needs: the program, and the runtime and bundler that npm
 * installed.
 */
async function packageFiles(folder: string): Promise<Zippable> {
  printError("ovid: compressing the program and its runtime");
  const runtime = await Deno.readFile(Deno.execPath());
  const files: Zippable = {
    "node_modules/@deno/linux-x64-glibc/deno": [runtime, { ...executable, level: 1 }],
  };
  const add = async (from: string, to: string) => {
    for await (const path of filesBelow(from)) {
      const name = `${to}/${relative(from, path)}`;
      // Skip the runtime's cache.
      if (name.startsWith("lib/deno/")) continue;
      files[name] = [await Deno.readFile(path), { ...executable, level: 1 }];
    }
  };
  await add(join(folder, "lib"), "lib");
  let user = folder;
  // Resolve each package from the one that depends on it.
  for (const name of ["esbuild", "@esbuild/linux-x64"]) {
    try {
      user = dirname(createRequire(join(user, "package.json")).resolve(`${name}/package.json`));
    } catch {
      throw new UsageError(`Cannot find ${name}; install ovid again without --omit=optional`);
    }
    await add(user, `node_modules/${name}`);
  }
  return files;
}
