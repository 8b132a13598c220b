// The shared secret of a grid's boxes on one machine. Other users cannot read it, so they can neither act as a box or its
// agents nor read their mail.

import { basename, dirname, join, resolve } from "@std/path";
import { ifThere } from "../../box/if_there.ts";
import { replaceFile } from "../../box/journal/replace_file.ts";
import { drawSecret, withSecret } from "../../transport/secret.ts";
import type { Transport } from "../../transport/transport.ts";
import type { Grid } from "../../core/grid.ts";
import type { Call } from "../shell/command.ts";

const name = "secret";

/** The default data folder of a grid's boxes. */
export function gridFolder(gridFile: string): string {
  return join(dirname(resolve(gridFile)), ".ovid", basename(gridFile).replace(/\.json$/, ""));
}

/** Creates the secret when a whole grid starts, unless there is one. */
export function makeSecret(grid: Grid, call: Call): void {
  if (isForMachines(grid, call) || findSecret(grid, call) !== undefined) return;
  const folder = gridFolder(grid.file);
  Deno.mkdirSync(folder, { recursive: true });
  replaceFile(join(folder, name), drawSecret(), { mode: 0o600 });
}

/** The secret, if there is one: boxes that were always started one by one have none. */
export function findSecret(grid: Grid, call: Call): string | undefined {
  if (isForMachines(grid, call)) return undefined;
  // A full disk may have left an empty file to an earlier version.
  return ifThere(() => Deno.readTextFileSync(join(gridFolder(grid.file), name))) || undefined;
}

/** Wraps the connections of a command that reads all mail. The secret may exist only once the grid runs. */
export function provingSecret(transport: Transport, grid: Grid, call: Call): Transport {
  return {
    listen: (address) => transport.listen(address),
    dial: (address, signal) => withSecret(transport, findSecret(grid, call)).dial(address, signal),
  };
}

// Boxes on several machines have no file in common. Certificates prove more than a secret.
function isForMachines({ security }: Grid, call: Call): boolean {
  return security !== undefined || call.has("insecure") || call.value("at") !== undefined;
}
