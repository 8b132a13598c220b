// How a program with the right to control reaches the boxes of a running grid.

import { addressesOf, type ReachOptions, validateAddress } from "../addresses.ts";
import { withGridSecret } from "../keys/secret.ts";
import { openAsClient } from "../keys/security.ts";
import type { CheckedGrid } from "../load.ts";
import type { Reach } from "./boxes.ts";

export async function reachOf(
  checked: CheckedGrid,
  options: ReachOptions & { readonly identity?: string | undefined },
): Promise<Reach> {
  const { grid, insecure, nameOption } = checked;
  const { identity, useSecret = !insecure, addressOfNew } = options;
  const addresses = addressesOf(checked, options);
  const plain = await openAsClient(grid, identity, nameOption);
  const mayBeRemote = insecure || grid.security !== undefined;
  return {
    transport: useSecret ? withGridSecret(plain, grid) : plain,
    addresses,
    addressOfNew: (box, told) =>
      told !== box && validateAddress(told, mayBeRemote, nameOption) === undefined
        ? told
        : addressOfNew?.(box) ?? box,
  };
}
