// The shared secret of a grid's boxes on one machine. Other users cannot read it, so they can neither act as a box or its
// agents nor read their mail.

import { join } from "@std/path";
import type { Grid } from "../../core/grid.ts";
import { drawSecret, withSecret } from "../../transport/secret.ts";
import type { Transport } from "../../transport/transport.ts";
import { ifThere } from "../if_there.ts";
import { replaceFile } from "../journal/replace_file.ts";
import { gridFolder } from "./folders.ts";

const name = "secret";

/** Creates the secret when a whole grid starts, unless there is one. */
export function makeSecret(grid: Grid): void {
  if (grid.security !== undefined || findSecret(grid) !== undefined) return;
  const folder = gridFolder(grid.file);
  Deno.mkdirSync(folder, { recursive: true });
  replaceFile(join(folder, name), drawSecret(), { mode: 0o600 });
}

/** The secret, if there is one: boxes that were always started one by one have none. */
export function findSecret(grid: Grid): string | undefined {
  // Certificates prove more than a secret.
  if (grid.security !== undefined) return undefined;
  // A full disk may have left an empty file to an earlier version.
  return ifThere(() => Deno.readTextFileSync(join(gridFolder(grid.file), name))) || undefined;
}

/**
 * Wraps the connections of a client that reads all mail. The secret may exist only once the grid runs.
 *
 * @param grids Versions of one grid. Its boxes may have been started from any of their files.
 */
export function withGridSecret(transport: Transport, ...grids: readonly Grid[]): Transport {
  const secret = () => grids.values().map(findSecret).find((found) => found !== undefined);
  return {
    listen: (address) => transport.listen(address),
    dial: (address, signal) => withSecret(transport, secret()).dial(address, signal),
  };
}

/** The secret of a box that starts now. A new box gets that of the running grid when a change joins their folders. */
export function followSecret(grid: Grid): () => string | undefined {
  let [folder, secret] = [gridFolder(grid.file), findSecret(grid)];
  return () => {
    const now = gridFolder(grid.file);
    if (now !== folder) [folder, secret] = [now, findSecret(grid)];
    return secret;
  };
}
