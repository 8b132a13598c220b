// `ovid new`: writes the first files of a user's own project.

import { basename, dirname, fromFileUrl, isAbsolute, join, relative, resolve } from "@std/path";
import { shellWord } from "../../core/text/wording.ts";
import { configFile, typesConfig } from "../shell/self.ts";
import {
  type Command,
  exitCodes,
  type ParsedArguments,
  refuseFlags,
  unknownWord,
  UsageError,
} from "../shell/command.ts";
import { builtIns } from "../../agents/registry.ts";
import { isReserved } from "../../core/grid/gateway.ts";
import { forgetStarts } from "../../admin/start/started_grids.ts";
import { exists, foldersAbove } from "../../box/if_there.ts";
import { isBuilt, jsonWord } from "../../box/system.ts";
import { gridSchema } from "../../core/config/schema.ts";
import { drawSecret } from "../../transport/secret.ts";
import { withDraft } from "../shell/files.ts";
import { print } from "../shell/output.ts";
import { type NewFile, writeFiles } from "./new_files.ts";

/** An agent in examples/own_agent/, whose files are copied under another name. */
interface Template {
  readonly name: string;
  readonly files: readonly URL[];
  /** A message that the agent answers, for `ovid send`. */
  readonly message?: object;
  /** The flags after the grid in the suggested `ovid box` command. */
  readonly boxFlags: string;
}

const templates: { readonly [kind in "typed" | "text"]: Template } = {
  typed: {
    name: "my_counter",
    files: [
      new URL("../../examples/own_agent/my_counter.ts", import.meta.url),
      new URL("../../examples/own_agent/my_counter.json", import.meta.url),
      new URL("../../examples/own_agent/my_counter_invariant.ts", import.meta.url),
      new URL("../../examples/own_agent/my_counter_test.ts", import.meta.url),
    ],
    message: { type: "add", amount: 2 },
    boxFlags: "",
  },
  text: {
    name: "my_letters",
    files: [
      new URL("../../examples/own_agent/my_letters.ts", import.meta.url),
      new URL("../../examples/own_agent/my_letters.json", import.meta.url),
      new URL("../../examples/own_agent/my_letters_invariant.ts", import.meta.url),
      new URL("../../examples/own_agent/my_letters_test.ts", import.meta.url),
    ],
    // Both agents declare a terminal, so the command must choose one.
    boxFlags: " --attach ann",
  },
};

/** The JSON Schema of grid files, by which editors complete and check them. */
const schemaName = "grid.schema.json";

/** The settings that Deno's extension for VS Code needs in a folder. */
const editorName = ".vscode/settings.json";

function jsonText(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}

/**
 * Moves the boxes of an example from port 5000 and up to 5100 and up: macOS listens on 5000 for
 * AirPlay.
 */
function movePorts(text: string): string {
  return text.replaceAll(/(?<=127\.0\.0\.1:)500(?=\d\b)/g, "510");
}

async function filesOf(name: string, template: Template): Promise<NewFile[]> {
  return await Promise.all(template.files.map(async (file) => {
    const own = (text: string) => text.replaceAll(template.name, name);
    // In the executable, the file's name is prefixed with that of its folder.
    const found = file.pathname.slice(file.pathname.lastIndexOf(template.name));
    const text = await Deno.readTextFile(file);
    return [own(found), own(movePorts(text).replace("../../docs/", "./"))] as const;
  }));
}

/**
 * The deno.json for a folder outside of Ovid's sources: says where to find `ovid` and its
 * dependencies.
 */
function configText(): string {
  const config = configFile();
  const main = fromFileUrl(new URL("../main.ts", import.meta.url));
  const quote = (path: string) => `'${path.replaceAll("'", `'"'"'`)}'`;
  // A task runs in the folder of its deno.json, but paths in its arguments are relative to the
  // user's folder.
  const tasks = {
    ovid: `cd "$INIT_CWD" && deno run -A --quiet --config ${quote(config)} ${quote(main)}`,
  };
  const settings = { importMap: config, tasks, fmt: { lineWidth: 100 } };
  return jsonText(settings);
}

/** The files that all agents of a folder share. */
function sharedFiles(needsConfig: boolean): NewFile[] {
  const shapes = Array.from(builtIns, ([type, definition]) => ({ ...definition, type }));
  const schema: NewFile = [schemaName, jsonText(gridSchema(shapes))];
  // A single executable contains everything the files import, with its types, and ignores
  // deno.json. One made by `deno compile` has no files for an editor to read.
  const types = isBuilt && !Deno.build.standalone ? { "deno.config": typesConfig() } : {};
  const editor: NewFile = [editorName, jsonText({ "deno.enable": true, ...types })];
  if (isBuilt) return [schema, editor];
  return needsConfig ? [schema, editor, ["deno.json", configText()]] : [schema];
}

async function newAgent(name: string, call: ParsedArguments): Promise<string[]> {
  refuseFlags(call, ["agents"], "for an agent. It applies only to a lab");
  refuseFlags(call, ["add"], "for an agent. It applies only to a service");
  const template = call.has("text") ? templates.text : templates.typed;
  const into = call.value("into") ?? name;
  requireName(name);
  const folder = resolve(into);
  // An existing deno.json decides where `ovid` is found.
  const config = isBuilt ? undefined : findConfig(folder);
  const isMissing = ([file]: NewFile) => !exists(join(folder, file));
  const own = await filesOf(name, template);
  const there = own.filter((file) => !isMissing(file)).map(([file]) => file).join(", ");
  if (there !== "") throw new UsageError(`Cannot write agent ${name}: ${there} is there already`);
  const files = [...own, ...sharedFiles(config === undefined).filter(isMissing)];
  await writeFiles(folder, files);
  forgetStarts(folder, name);
  const { message, boxFlags } = template;
  const place = into === "." ? "" : `${into.replace(/\/$/, "")}/`;
  return [
    ...files.map(([file]) => `wrote ${place}${file}`),
    ...config === undefined ? [] : [`${config} says where "ovid" is found`],
    "",
    ...isBuilt
      ? []
      : [`If there is no command ovid: alias ovid='${Deno.execPath()} task -q ovid'`, ""],
    "Next:",
    ...relative(Deno.cwd(), folder) === "" ? [] : [`  cd ${shellWord(into)}`],
    // Suggest --check only for the built program: it is slow from the sources, and `deno compile`
    // includes no type checker.
    `  ovid test${isBuilt && !Deno.build.standalone ? " --check" : ""}`,
    `  ovid sim ./${name}.json 1 --runs 200`,
    `  ovid box ./${name}.json${boxFlags}`,
    ...message === undefined ? [] : [
      "and while it runs, in another terminal:",
      `  ovid send ./${name}.json ${name} ${jsonWord(message)}`,
    ],
  ];
}

function requireName(name: string): void {
  const refuse = (why: string) =>
    new UsageError(`Cannot name an agent ${JSON.stringify(name)}, ${why}`);
  const [, folder = "", last = ""] = /^(.*)\/([^/]*)$/.exec(name) ?? [];
  if (last !== "") throw refuse(`did you mean ${last} --into ${folder || "/"}?`);
  if (!/^[a-z][a-z0-9_]{0,63}$/.test(name) || /_(test|bench|invariant)$/.test(name)) {
    throw refuse(
      "expected a to z, 0 to 9 and _, a letter first, and no _test, _bench or _invariant at the end",
    );
  }
  if (builtIns.has(name) && isReserved(name)) {
    throw new UsageError(`Cannot name an agent ${name}: there is a built-in type of this name`);
  }
}

/** The deno.json that Deno would use for the files of a folder. */
function findConfig(folder: string): string | undefined {
  return [folder, ...foldersAbove(folder)]
    .flatMap((each) => [join(each, "deno.json"), join(each, "deno.jsonc")]).find(exists);
}

/** The function for each kind of project. Each writes its files, and returns the lines to print. */
const writers = new Map([["service", newService], ["agent", newAgent], ["lab", newLab]]);

export const command: Command = {
  name: "new",
  synopsis: "service|agent|lab NAME",
  doc:
    `ovid new service NAME writes a Node project with an agent, an HTTP gateway, tests, and a copy of this Ovid in vendor/.
Run npm install in it, then npm test and npm run dev. Its AGENTS.md has the rules for a coding assistant.

With --add, the folder gets only the service's files, and belongs to the project of the nearest package.json. None of
your files is changed: the commands that remain are printed.

ovid new agent writes a folder NAME with NAME.ts, NAME.json, NAME_invariant.ts and NAME_test.ts, and grid.schema.json and
.vscode/settings.json for editors if they are missing. If Ovid runs from its sources, a deno.json says where they are.
The tests and the simulation pass: change the agent, and see what fails.

ovid new lab writes a folder NAME with an assignment, which ovid grade grades and ovid pack packs. Students write the
servers of a chatroom, in any language; with --agents, they write agents, and simulations are the tests.

Existing files are never overwritten: exit code 2.`,
  words: [...writers.keys()],
  operands: [2, 2],
  alternatives: [["text", "agents"]],
  flags: {
    "--add": "Add the service to the project that is here, in place of writing a new project",
    "--text": "An agent that speaks text at numbered ports, in place of typed messages",
    "--agents": "A lab with a skeleton, a solution and a simulation of agents",
    "--into FOLDER":
      "Write an agent's files into FOLDER, or make the folder of a service or a lab there",
  },
  examples: {
    "ovid new service meter": "A Node project with a service and its tests",
    "ovid new service orders --add": {
      doc: "A service in the project of this folder",
      after: ["echo {} > package.json"],
    },
    "ovid new agent counter": "A durable counter",
    "ovid new agent letters --text --into .": "Letters that all arrive, in this folder",
    "ovid new lab chat": "An assignment: write a chatroom",
    "ovid new lab causal --agents": "An assignment: write causal broadcast",
  },
  async run(call) {
    const [what = "", name = ""] = call.operands;
    const write = writers.get(what);
    if (write === undefined) {
      throw new UsageError(unknownWord(`template ${what}`, what, [...writers.keys()]));
    }
    print((await write(name, call)).join("\n"));
    return exitCodes.fine;
  },
};

async function newService(path: string, call: ParsedArguments): Promise<string[]> {
  refuseFlags(call, ["text", "agents"], "for a service");
  const folder = isAbsolute(path) ? path : join(call.value("into") ?? ".", path);
  if (exists(join(folder, "package.json"))) {
    const cannot = `Cannot write service ${basename(resolve(folder))}`;
    throw new UsageError(
      `${cannot}: ${join(folder, "package.json")} is there already. ` +
        "To add a service to that project, run ovid new service NAME --add in its folder",
    );
  }
  const name = basename(resolve(folder));
  requireServiceName(name);
  const { addService, newProject } = await import("./new_service.ts");
  return await (call.has("add") ? addService(name, folder) : newProject(name, folder));
}

/**
 * Checks a service's name, which also names a package, an agent and its type, and is a part of a
 * URL.
 */
function requireServiceName(name: string): void {
  const refuse = (why: string) =>
    new UsageError(`Cannot name a service ${JSON.stringify(name)}${why}`);
  if (!/^[a-z][a-z0-9_-]{0,31}$/.test(name)) {
    throw refuse(", expected up to 32 of a to z, 0 to 9, _ and -, a letter first");
  }
  if (["ovid", "zod", "vitest", "web"].includes(name) || builtIns.has(name)) {
    throw refuse(": the project needs that name for something else");
  }
}

async function newLab(name: string, call: ParsedArguments): Promise<string[]> {
  refuseFlags(call, ["add"], "for a lab. It applies only to a service");
  refuseFlags(call, ["text"], "for a lab. It applies only to an agent");
  const folder = isAbsolute(name) ? name : join(call.value("into") ?? ".", name);
  const ofAgents = call.has("agents");
  const files = await writeLab(folder, ofAgents ? agentLab : serverLab);
  forgetStarts(folder);
  const word = shellWord(folder);
  const next = ofAgents
    ? [
      `ovid grade ${word}/tests --agents ${word}/solution`,
      `ovid grade ${word}/tests --agents SUBMISSION`,
      `ovid pack ${word}/tests --gradescope --out ${word}.zip`,
    ]
    : [
      `ovid grade ${word} --simulated`,
      `ovid grade ${word} --process SUBMISSION/process`,
      `ovid pack ${word} --gradescope`,
    ];
  return [
    ...files.map((file) => `wrote ${join(folder, file)}`),
    "",
    "Next:",
    ...next.map((line) => `  ${line}`),
  ];
}

/** The files of a lab, by their names: copies of examples, or new texts. */
type LabFiles = Readonly<Record<string, URL | (() => string)>>;

const serverLab: LabFiles = {
  "public/alone.input": new URL("../../examples/lab/public/alone.input", import.meta.url),
  "public/alone.output": new URL("../../examples/lab/public/alone.output", import.meta.url),
  "public/crash.input": new URL("../../examples/lab/public/crash.input", import.meta.url),
  "public/crash.output": new URL("../../examples/lab/public/crash.output", import.meta.url),
  "points.json": new URL("../../examples/lab/points.json", import.meta.url),
  "setup.sh": new URL("../../examples/lab/setup.sh", import.meta.url),
  "secret": () => `${drawSecret()}\n`,
};

const agentLab: LabFiles = {
  "skeleton/member.ts": new URL("../../examples/agent_lab/skeleton/member.ts", import.meta.url),
  "solution/member.ts": new URL("../../examples/agent_lab/solution/member.ts", import.meta.url),
  "tests/causal.json": new URL("../../examples/agent_lab/tests/causal.json", import.meta.url),
  "tests/causal_order.ts": new URL(
    "../../examples/agent_lab/tests/causal_order.ts",
    import.meta.url,
  ),
  "tests/points.json": new URL("../../examples/agent_lab/tests/points.json", import.meta.url),
};

/**
 * Writes an assignment into a new folder, which only its owner can open. Returns the names of its
 * files.
 *
 * @throws {UsageError} if there is such a folder.
 */
async function writeLab(folder: string, files: LabFiles): Promise<string[]> {
  if (exists(folder)) {
    throw new UsageError(`Cannot write lab ${JSON.stringify(folder)}: it is there already`);
  }
  await withDraft({ dir: dirname(folder), prefix: ".new-" }, async (draft) => {
    for (const [name, source] of Object.entries(files)) {
      const text = source instanceof URL ? await Deno.readTextFile(source) : source();
      await Deno.mkdir(dirname(join(draft, name)), { recursive: true });
      // Drop "$schema", since the schema file is not copied.
      await Deno.writeTextFile(join(draft, name), movePorts(text).replace(/ *"\$schema".*\n/, ""));
    }
    await Deno.rename(draft, folder);
  });
  return Object.keys(files);
}
