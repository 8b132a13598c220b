// What a mesh knows of another box: which side dials, the primary link, and the traffic.

import { type BoxId, compareBytes } from "../../core/id.ts";
import type { LinkCounts, LinkStatus } from "./mesh_options.ts";
import type { LinkSession } from "./session.ts";
import type { WireDialect } from "../wire.ts";

/** Another box of the grid. */
export interface Peer {
  readonly box: BoxId;
  /** True if this box dials the peer, false if the peer dials this box. */
  readonly dialled: boolean;
  /** The primary link to the peer, from the moment that its other end is known. */
  session: LinkSession | undefined;
  /** A newer link that claims to be this peer, while the current link may still be alive. */
  contender?: LinkSession;
  /** The extra links of a GoOvid box that has dialled again while its first link is still open. */
  readonly spares: Set<LinkSession>;
  readonly counts: { -readonly [K in keyof LinkCounts]: LinkCounts[K] };
  /** How many messages had been sent to the peer when a ping was last due. */
  mailOutAtPing: number;
  /** Set from a hello of a refused release until the peer is up. `wasSent` is about the latest link. */
  refusal?: { readonly text: string; readonly wasSent: boolean } | undefined;
  /** Aborted when the box stops being a peer, or the mesh closes. */
  readonly end: AbortController;
}

/** Whether the link between two boxes is dialled by `self`. */
export function dials(self: BoxId, box: BoxId, dialect: WireDialect = "grid"): boolean {
  return (dialect === "numeric" ? Number(box) - Number(self) : compareBytes(box, self)) < 0;
}

/** A peer that is not linked yet. */
export function newPeer(self: BoxId, box: BoxId, dialect: WireDialect): Peer {
  return {
    box,
    dialled: dials(self, box, dialect),
    session: undefined,
    spares: new Set(),
    mailOutAtPing: 0,
    end: new AbortController(),
    counts: { ups: 0, mailIn: 0, mailOut: 0, broadcastsIn: 0, broadcastsOut: 0, refused: 0 },
  };
}

export function statusOf({ box, session, counts, refusal }: Peer): LinkStatus {
  return {
    peer: box,
    up: session?.up ?? false,
    kind: session?.kind,
    hello: session?.hello,
    refusal: refusal?.text,
    remote: session?.link.remote,
    roundTripMs: session?.roundTripMs,
    queuedCharacters: session?.link.queuedCharacters ?? 0,
    bytesIn: session?.link.bytesIn ?? 0,
    bytesOut: session?.link.bytesOut ?? 0,
    ...counts,
  };
}
