// How a program with the right to control reaches the boxes of a running grid.

import type { Grid } from "../../core/grid/grid.ts";
import { addressesOf, forwardingOf, type ReachOptions, validateAddress } from "../addresses.ts";
import { withGridSecret } from "../keys/secret.ts";
import { openAsClient } from "../keys/security.ts";
import type { CheckedGrid } from "../load.ts";
import type { BackupAccess } from "./boxes.ts";

/** @param next The grid that a change leads to, whose boxes are reached too. */
export async function reachOf(
  checked: CheckedGrid,
  options: ReachOptions & { readonly identity?: string | undefined },
  next?: Grid,
): Promise<BackupAccess> {
  const { grid, insecure, nameOption } = checked;
  const { identity, useSecret = !insecure, addressOfNew } = options;
  const grids = next === undefined ? [grid] : [grid, next];
  const boxes = [...new Set(grids.flatMap((each) => each.boxes))];
  const addresses = addressesOf({ ...checked, grid: { ...grid, boxes } }, options);
  const plain = await openAsClient(grid, identity, nameOption);
  const mayBeRemote = insecure || grid.security !== undefined;
  return {
    transport: useSecret
      ? withGridSecret(plain, grids, forwardingOf(addresses, addressOfNew))
      : plain,
    addresses,
    addressOfNew: (box, told) =>
      told !== box && validateAddress(told, mayBeRemote, nameOption) === undefined
        ? told
        : addressOfNew?.(box) ?? box,
  };
}
