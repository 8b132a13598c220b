// `ovid new service`: writes a project with a service, or with --add only the service. The flag
// alone decides: a package.json nearby may be that of a workspace, which is to get a new member.

import { forgetStarts } from "../../admin/start/started_grids.ts";
import { join, relative, resolve } from "@std/path";
import { exists, isFile, namesIn } from "../../box/if_there.ts";
import { shellWord } from "../../core/text/wording.ts";
import { UsageError } from "../shell/command.ts";
import { addedFiles, needsArchive, remainingSteps } from "./added_service.ts";
import { guideName } from "./assistant_guide.ts";
import { readHostProject } from "./host_project.ts";
import { type NewFile, writeFiles } from "./new_files.ts";
import { ownArchive } from "./own_package.ts";
import { curlLine, serviceFiles, VENDORED } from "./service_files.ts";

/** Writes a project with a service, and returns the lines to print. */
export async function newProject(name: string, folder: string): Promise<string[]> {
  const texts = withoutOwnGuide(await serviceFiles(name), folder);
  const there = [...texts.keys(), VENDORED].filter((file) => exists(join(folder, file)));
  if (there.length > 0) {
    const files = there.map((file) => join(folder, file)).join(", ");
    throw new UsageError(`Cannot write service ${name}: ${files} is there already`);
  }
  const files = [...texts, [VENDORED, await ownArchive()] as const];
  await writeFiles(folder, files);
  forgetStarts(folder);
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

/** Writes a service into the project above `folder`, and returns the lines to print. */
export async function addService(name: string, folder: string): Promise<string[]> {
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
  const { ovidFolder } = project;
  const inProject = relative(ovidFolder, service.folder);
  const files: NewFile[] = Array.from(texts, ([file, text]) => [join(inProject, file), text]);
  if (needsArchive(project)) files.push([VENDORED, await ownArchive()]);
  await writeFiles(ovidFolder, files);
  forgetStarts(folder);
  return [
    ...files.map(([file]) => `wrote ${relative(Deno.cwd(), join(ovidFolder, file))}`),
    "",
    ...remainingSteps(service),
  ];
}

/** Leaves out the AGENTS.md if the folder has one. */
function withoutOwnGuide(texts: ReadonlyMap<string, string>, folder: string): Map<string, string> {
  const hasGuide = exists(join(folder, guideName));
  return new Map(texts.entries().filter(([file]) => file !== guideName || !hasGuide));
}
