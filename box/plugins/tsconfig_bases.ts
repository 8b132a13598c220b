// Finds the file of a package that a tsconfig.json `extends`, by tsc's rules. get-tsconfig has them
// too, but tells only the merged options, and a box must watch and keep each file. This needs Node's
// library, so tsconfig.ts gets the function from its caller.

import { fromFileUrl, join, toFileUrl } from "@std/path";
import { moduleResolve } from "import-meta-resolve";
import { unlessThrown } from "../../core/error.ts";
import { isFile } from "../if_there.ts";
import { Projects, realPath } from "./project.ts";

const conditions = new Set(["require", "types", "node"]);

/** The file that `name` means in the `extends` of `config`; undefined if it means no file. */
export function findPackagedBase(name: string, config: string): string | undefined {
  const projects = new Projects();
  const [, own = name, subpath = ""] = /^((?:@[^/]+\/)?[^/]+)\/?(.*)$/.exec(name) ?? [];
  const folder = projects.installed(own, config);
  if (folder === undefined || projects.manifest(folder).exports) {
    const file = unlessThrown(() =>
      fromFileUrl(moduleResolve(name, toFileUrl(config), conditions))
    );
    return file?.endsWith(".json") ? file : undefined;
  }
  const path = join(folder, subpath);
  const named = join(path, String(projects.manifest(path).tsconfig ?? "tsconfig"));
  const file = [path, `${path}.json`, named, `${named}.json`, join(path, "tsconfig.json")]
    .find((each) => each.endsWith(".json") && isFile(each));
  return file && realPath(file);
}
