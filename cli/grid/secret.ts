// Whether a command uses the shared secret of a grid's boxes.

import { withGridSecret } from "../../admin/keys/secret.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { Transport } from "../../transport/transport.ts";
import type { Call } from "../shell/command.ts";

/** Boxes on several machines have no file in common. */
export function usesSecret(call: Call): boolean {
  return !call.has("insecure") && call.value("at") === undefined;
}

/** Wraps the connections of a command that reads all mail. */
export function provingSecret(transport: Transport, grid: Grid, call: Call): Transport {
  return usesSecret(call) ? withGridSecret(transport, grid) : transport;
}
