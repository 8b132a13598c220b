// How a command reaches the boxes of a running grid, by its flags.

import { forwardingOf } from "../../admin/addresses.ts";
import { withGridSecret } from "../../admin/keys/secret.ts";
import { openAsClient } from "../../admin/keys/security.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import type { Transport } from "../../transport/transport.ts";
import type { ParsedArguments } from "../shell/command.ts";
import { asFlag } from "../shell/flag_name.ts";
import { readClientAddresses, shiftedAddress } from "./addresses.ts";

export interface GridAccess {
  /** The grid file, as it was given. */
  readonly path: string;
  readonly grid: Grid;
  readonly transport: Transport;
  /** The address to dial for a box, even for one that only a later version of the grid has. */
  readonly addressOf: (box: BoxId) => string;
}

/**
 * Opens a transport to a grid's boxes.
 *
 * @param role Only an operator authenticates with the grid's secret, which other users of the
 * machine cannot read.
 */
export async function accessAs(
  role: "client" | "operator",
  call: ParsedArguments,
  grid: Grid,
): Promise<GridAccess> {
  const addresses = readClientAddresses(call, grid);
  const plain = await openAsClient(grid, call.value("identity"), asFlag);
  const forwarding = forwardingOf(addresses, (box) => shiftedAddress(call, box));
  const usesSecret = role === "operator" && !call.has("insecure");
  return {
    path: call.operands[0] ?? "",
    grid,
    transport: usesSecret ? withGridSecret(plain, grid, forwarding) : plain,
    addressOf: (box) => addresses.get(box) ?? shiftedAddress(call, box),
  };
}
