// The files that a pod gets from its ConfigMap, which is small and holds only text: of packages it
// has only the modules that are imported, without their comments and white space.

import { basename } from "@std/path";
import { withEsbuild } from "../../../box/plugins/esbuild.ts";
import type { ImportGraph } from "../../../box/plugins/graph.ts";
import { printable } from "../../../core/text/escape.ts";
import { printError } from "../../shell/output.ts";
import { cannotExport } from "../deployment.ts";
import { commonFolder, type GridFiles } from "../files.ts";
import { CarriedPackages } from "../packages.ts";

/** The advice for packages that do not fit into a ConfigMap. */
export const putInImage =
  "give the project an image with `ovid export dockerfile`; or copy the node_modules that `ovid export folder` writes to /node_modules in your image, and add --packages-in-image";

/**
 * The user's `own` files, and what they need of their packages.
 *
 * @throws {BadGridError} if a package has a native addon.
 */
export async function podFiles(
  own: GridFiles,
  graph: ImportGraph,
  areInImage: boolean,
): Promise<GridFiles> {
  const root = commonFolder(own);
  const packages = new CarriedPackages(graph);
  if (areInImage) return new Map([...own, ...packages.ownMap(root, "/node_modules")]);
  const addon = packages.whole(root).keys().find((path) => path.endsWith(".node"));
  if (addon !== undefined) {
    const why = `a ConfigMap cannot hold the native addon ${basename(addon)}`;
    throw cannotExport("kubernetes", `${why}; ${putInImage}`);
  }
  const left = packages.addDeclared().added;
  if (left.length > 0) {
    const lacks = `pods will lack ${left.join(", ")}, which no import names`;
    printError(printable(`ovid: warning: ${lacks}. If they need them, ${putInImage}`));
  }
  return new Map([...own, ...packages.ownMap(root), ...await shortened(packages.imported(root))]);
}

async function shortened(files: ReadonlyMap<string, Uint8Array>): Promise<[string, string][]> {
  if (files.size === 0) return [];
  return await withEsbuild((esbuild) =>
    Promise.all(Array.from(files, async ([path, bytes]): Promise<[string, string]> => {
      const text = new TextDecoder().decode(bytes);
      if (!/\.[cm]?js$/.test(path)) return [path, text];
      const { code } = await esbuild.transform(text, {
        minifyWhitespace: true,
        minifySyntax: true,
      });
      return [path, code];
    }))
  );
}
