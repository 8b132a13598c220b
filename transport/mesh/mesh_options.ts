// The options, limits and events of a mesh (mesh.ts).

import type { Json } from "../../core/data/data.ts";
import type { Envelope } from "../../core/messages/envelope.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { heartbeatMs } from "../../core/messages/membership.ts";
import type { Random } from "../../core/random.ts";
import { lineBytesMax } from "../../core/data/lengths.ts";
import type { Clock } from "../clock.ts";
import type { Proof } from "../identity.ts";
import type { PeerKind, SessionLimits } from "./session.ts";
import type { Transport } from "../transport.ts";
import { identifyMs, type WireDialect } from "../wire.ts";

export interface MeshLimits extends SessionLimits {
  /** How many unidentified connections may be open, in addition to one for each box. */
  readonly strangersMax: number;
  /**
   * How long a link must have been silent before a new one may replace it, if the new one
   * identifies itself only by a ping, as GoOvid does.
   */
  readonly incumbentMs: number;
  /** The longest silence of a live Ovid box. After that, a new link replaces the old at once. */
  readonly heartbeatMsMax: number;
  /** How many clients outside the grid may be linked. Ovid's own commands may exceed this limit. */
  readonly clientsMax: number;
  /** How many links a GoOvid box may have open besides its first. It may redial while linked. */
  readonly sparesMax: number;
  /** How many boxes may be dialled at once. */
  readonly dialsMax: number;
  /** How long one attempt to dial may take. */
  readonly dialMs: number;
  /** The longest pause between two attempts to dial. */
  readonly redialMsMax: number;
  /** How long a closing mesh waits for queued lines to be written. */
  readonly closeMs: number;
}

/** The default limits. */
export const meshLimitsDefault: MeshLimits = {
  lineBytesMax,
  queueCharactersMax: 16 << 20,
  identifyMs,
  helloMs: 250,
  clientSilenceMs: 2000,
  foreignPingMs: 1100,
  strangerBytesMax: 1 << 16,
  strangersMax: 64,
  incumbentMs: 1000,
  heartbeatMsMax: heartbeatMs.idle + 100,
  clientsMax: 1024,
  sparesMax: 2,
  dialsMax: 8,
  dialMs: 1000,
  redialMsMax: 100,
  closeMs: 200,
};

/** A client that asks to join. */
export interface ClientCaller extends Proof {
  /** The contents of the client's hello. */
  readonly hello: Json | undefined;
  /** The address that the client connected from. */
  readonly remote: string;
}

/** The events of a mesh. For each peer `up` and `down` alternate, and all other events but `refused` come between the two. */
export interface MeshEvents {
  /** The link is up, and the peer has spoken. */
  up(peer: BoxId): void;
  /** Something arrived from the peer, if only part of a line; called once for all lines that arrived together. */
  heard(peer: BoxId): void;
  down(peer: BoxId, reason: string): void;
  /** The peer runs a release that is too old or too new, and stays down. Called once, however often it links. */
  refused?(peer: BoxId, refusal: string): void;
  /** Called with the peer's wall-clock time. */
  time?(peer: BoxId, wallNow: number): void;
  /** The peer has called `tellOfDisks`. */
  disks?(peer: BoxId, disks: Json): void;
  /** A message has arrived. The box must check in its grid that the sender is on `peer`. */
  mail(peer: BoxId, envelope: Envelope): void;
  broadcast(peer: BoxId, text: string): void;
  /**
   * A client outside the grid asks to join as `client`. Returns why it may not, or undefined if it may. From then on its
   * mail arrives by `clientMail`, and `sendToClient` reaches it, until `clientLeft`.
   */
  clientCame(client: AgentId, caller: ClientCaller): string | undefined;
  clientMail(client: AgentId, envelope: Envelope): void;
  clientLeft(client: AgentId): void;
  /** A message was refused as too long for its receiver. `why` completes "the answer is ...". */
  tooLong?(envelope: Envelope, why: string): void;
  /** A large value was refused because the queue of its link is full. */
  noRoom?(envelope: Envelope): void;
  /** A log line; at most one a second for each peer and event, with the number of those dropped. */
  note(event: string, detail: Json): void;
}

export interface MeshOptions {
  readonly self: BoxId;
  /** All boxes of the grid, with or without `self`. */
  readonly boxes: readonly BoxId[];
  readonly dialect: WireDialect;
  /** The address of a box. Called before every dial, and for `self` at the start. */
  addressOf(box: BoxId): string;
  readonly transport: Transport;
  /** Sends one heartbeat to all peers at once, if the transport can do that. */
  readonly beat?: (() => void) | undefined;
  /** A second listener, for clients only, if programs outside the grid cannot use `transport`. */
  readonly entrance?: { readonly transport: Transport; readonly address: string };
  readonly random: Random;
  /** Default: real time. A transport with `beat` must have the same clock. */
  readonly clock?: Clock | undefined;
  /** The contents of our hello; `box` is added to it. */
  readonly hello: { readonly [key: string]: Json };
  /** Extra fields for the first hello on a link to another box. */
  readonly greeting?: () => { readonly [key: string]: Json };
  /** Extra fields for the hello to a client, given the client's own hello. */
  readonly welcome?: (hello: Json | undefined) => { readonly [key: string]: Json };
  /** Whether a peer is no longer expected. It is dialled less often then. */
  readonly hasLeft?: (peer: BoxId) => boolean;
  readonly events: MeshEvents;
  readonly limits?: Partial<MeshLimits>;
}

/** Traffic between a box and one peer since the start. */
export interface LinkCounts {
  readonly ups: number;
  readonly mailIn: number;
  readonly mailOut: number;
  readonly broadcastsIn: number;
  readonly broadcastsOut: number;
  /** Mail and broadcasts that the peer cannot read, or that did not fit in its queue. */
  readonly refused: number;
}

export interface LinkStatus extends LinkCounts {
  readonly peer: BoxId;
  readonly up: boolean;
  /** The kind of peer at the other end; undefined while the link is not up. */
  readonly kind: PeerKind | undefined;
  /** The contents of the peer's hello. */
  readonly hello: Json | undefined;
  /** Set if the peer's release is refused: a sentence of which this box is the subject. */
  readonly refusal: string | undefined;
  readonly remote: string | undefined;
  /** The round-trip time that `Mesh.measure` found last. */
  readonly roundTripMs: number | undefined;
  readonly queuedCharacters: number;
  /** The bytes received and sent on the current link. */
  readonly bytesIn: number;
  readonly bytesOut: number;
}
