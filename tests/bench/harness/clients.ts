// Loads each product's own client into a driver on Node.

import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as client from "../../../client/mod.ts";
import type { TurnSite } from "./benchmark.ts";
import type { PeerPackage } from "./needs.ts";

/** `ovid/client`, bundled as in the npm package. */
export function loadOvidClient({ programs }: TurnSite): Promise<typeof client> {
  return import(pathToFileURL(join(programs, "client.mjs")).href);
}

/** A package from outside the project's dependencies, and so without types. */
export function loadPackage(
  { packages }: Pick<TurnSite, "packages">,
  name: PeerPackage,
): ReturnType<ReturnType<typeof createRequire>> {
  return createRequire(`${packages}/`)(name);
}
