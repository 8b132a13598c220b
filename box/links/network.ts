// Chooses the transports and addresses of a box's mesh from the options of the box.

import type { SendQueueLimit } from "../../transport/mesh/backlog.ts";
import type { Clock } from "../../transport/clock.ts";
import type { MeshOptions } from "../../transport/mesh/mesh_options.ts";
import { withSecret } from "../../transport/secret.ts";
import type { Transport } from "../../transport/transport.ts";
import type { BoxOptions } from "../box_options.ts";

type LinkOptions =
  & Pick<BoxOptions, "box" | "secret" | "addressOf" | "forwarding">
  & {
    readonly [K in "links" | "presentSecret"]?: BoxOptions[K] | undefined;
  };

/** How the mesh reaches other boxes, and how programs outside the grid reach this one. */
export function linksOf(
  { box, links, secret: known, presentSecret, forwarding, addressOf = (id) => id }: LinkOptions,
  transport: Transport,
): Pick<MeshOptions, "transport" | "addressOf" | "beat" | "entrance"> {
  const secret = known ?? presentSecret;
  if (links === undefined) {
    return { addressOf, transport: withSecret(transport, secret, forwarding) };
  }
  return {
    addressOf: (id) => id,
    transport: withSecret(links, secret),
    beat: links.beat && (() => links.beat?.()),
    entrance: { transport: withSecret(transport, secret, forwarding), address: addressOf(box) },
  };
}

/** What the mesh, the devices and the master port share. */
export interface BoxNetwork {
  readonly transport: Transport;
  readonly backlog: SendQueueLimit;
  readonly clock: Clock;
  /** Called when a large value is arriving. */
  readonly warnOfBulk: () => void;
  readonly note: (event: string, detail: string) => void;
}
