// `ovid new service`: writes a project with a service, or with --add only the service. A package.json nearby does not choose
// between them: scripts run this command in a project or a workspace, and rely on getting a whole project.

import { basename, isAbsolute, join, relative, resolve } from "@std/path";
import { builtIns } from "../../agents/registry.ts";
import { exists, isFile, namesIn } from "../../box/if_there.ts";
import { shellWord } from "../../core/text/wording.ts";
import { type Call, refuseFlags, UsageError } from "../shell/command.ts";
import { addedFiles, needsArchive, remainingSteps } from "./added_service.ts";
import { guideName } from "./assistant_guide.ts";
import { readHostProject } from "./host_project.ts";
import { type NewFile, writeFiles } from "./new_files.ts";
import { ownArchive } from "./own_package.ts";
import { curlLine, serviceFiles, VENDORED } from "./service_files.ts";

/** Writes the files, and returns the lines to print. */
export async function newService(path: string, call: Call): Promise<string[]> {
  refuseFlags(call, ["typed", "text", "agents"], "for a service");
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
  return await (call.has("add") ? addService(name, folder) : newProject(name, folder));
}

async function newProject(name: string, folder: string): Promise<string[]> {
  const texts = withoutOwnGuide(await serviceFiles(name), folder);
  const there = [...texts.keys(), VENDORED].filter((file) => exists(join(folder, file)));
  if (there.length > 0) {
    const files = there.map((file) => join(folder, file)).join(", ");
    throw new UsageError(`Cannot write service ${name}: ${files} is there already`);
  }
  const files = [...texts, [VENDORED, await ownArchive()] as const];
  await writeFiles(folder, files);
  const isElsewhere = relative(Deno.cwd(), folder) !== "";
  return [
    ...files.map(([file]) => `wrote ${join(folder, file)}`),
    "",
    ...isElsewhere && exists("package.json")
      ? [
        `${folder} is a project of its own. To add only a service to the project of ./package.json,`,
        "delete what was written, and repeat this command with --add.",
        "",
      ]
      : [],
    "Next:",
    ...isElsewhere ? [`  cd ${shellWord(folder)}`] : [],
    "  npm install",
    "  npm test",
    "  npm run dev",
    "and while it runs, in another terminal:",
    `  ${curlLine(name)}`,
  ];
}

async function addService(name: string, folder: string): Promise<string[]> {
  const project = readHostProject(folder);
  // The service's tsconfig.json and .gitignore would apply to any other file in its folder.
  const other = namesIn(folder).sort().find((file) => file !== guideName);
  if (other !== undefined || isFile(folder)) {
    throw new UsageError(
      `Cannot add service ${name}: ${join(folder, other ?? "")} is there already. ` +
        "Choose another name, or another place with --into",
    );
  }
  const service = { name, folder: resolve(folder), project };
  const texts = withoutOwnGuide(await addedFiles(service), folder);
  const inProject = relative(project.folder, service.folder);
  const files: NewFile[] = Array.from(texts, ([file, text]) => [join(inProject, file), text]);
  if (needsArchive(project)) files.push([VENDORED, await ownArchive()]);
  await writeFiles(project.folder, files);
  return [
    ...files.map(([file]) => `wrote ${relative(Deno.cwd(), join(project.folder, file))}`),
    "",
    ...remainingSteps(service),
  ];
}

/** Leaves out the AGENTS.md if the folder has one. */
function withoutOwnGuide(texts: ReadonlyMap<string, string>, folder: string): Map<string, string> {
  const hasGuide = exists(join(folder, guideName));
  return new Map(texts.entries().filter(([file]) => file !== guideName || !hasGuide));
}

/** The name is that of a package, an agent and its type, and a part of a URL. */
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
