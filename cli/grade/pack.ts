// `ovid pack`: writes an assignment as an archive for a service that grades submissions.

import { basename, dirname, join, relative, resolve } from "@std/path";
import { type Zippable, zipSync } from "fflate";
import { quote } from "../../core/config/wording.ts";
import { readTests } from "../../master/grader.ts";
import { configFile, isBuilt, selfCommand } from "../shell/self.ts";
import { blameUser, type Command, exitCodes, UsageError } from "../shell/command.ts";
import { fileFault, writeOutput } from "../shell/file_fault.ts";

// Gradescope extracts the archive to /autograder/source. The first start of the executable unpacks it, which is done
// here, once for all submissions.
const setup = `#!/bin/sh
# Gradescope runs this once, when it builds the image.
cd "$(dirname "$0")" || exit
[ ! -f lab/setup.sh ] || sh lab/setup.sh || exit
chmod +x ovid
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
    "--out FILE": "Output file; default: LAB.zip in this folder",
  },
  examples: {
    "ovid pack chat --gradescope": {
      doc: "Writes chat.zip. Upload it under Configure Autograder",
      after: ["ovid new lab chat"],
      // From its sources, the program first needs an executable.
      code: [0, 2],
    },
  },
  async run(call) {
    const [lab = ""] = call.operands;
    if (!call.has("gradescope")) throw new UsageError("Cannot pack without --gradescope");
    const out = call.value("out") ?? `${basename(resolve(lab))}.zip`;
    const { scripts, simulations } = await readTests(lab).catch(blameUser);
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
    const flags = scripts.length > 0 ? serversFlags : "--agents submission --jobs 1";
    const program = await readExecutable();
    const files: Zippable = {
      "setup.sh": script(setup),
      "run_autograder": script(runAutograder(flags)),
      // It is compressed already.
      "ovid": [program, { level: 0, os: 3, attrs: 0o100755 << 16 }],
    };
    try {
      for await (const path of filesBelow(lab)) {
        if (resolve(path) !== resolve(out)) {
          files[`lab/${relative(lab, path)}`] = await Deno.readFile(path);
        }
      }
    } catch (error) {
      throw new UsageError(`Cannot read folder ${quote(lab)}: ${fileFault(error, "folder")}`);
    }
    await writeOutput(out, zipSync(files), { mode: 0o600 });
    console.log(`wrote ${out}`);
    return exitCodes.fine;
  },
};

function script(text: string): Zippable[string] {
  return [new TextEncoder().encode(text), { os: 3, attrs: 0o100755 << 16 }];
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

/** This program as a single file. */
async function readExecutable(): Promise<Uint8Array> {
  const { os, arch } = Deno.build;
  if (os !== "linux" || arch !== "x86_64") {
    throw new UsageError(
      `Gradescope needs the executable for linux on x86_64, this one is for ${os} on ${arch}`,
    );
  }
  const path = isBuilt ? selfCommand([]).command : join(dirname(configFile()), "dist", "ovid");
  const bytes = await Deno.readFile(path).catch(() => new Uint8Array());
  if (bytes.length >= executableBytesMin) return bytes;
  throw new UsageError(
    `There is no executable ${quote(path)}. Run deno task compile in Ovid's folder to build it`,
  );
}
