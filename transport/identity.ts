// The identity of a peer, by its certificate, and its rights. This is the only place where a proven
// identity is checked against what a peer claims or asks for.

/**
 * What a client may do: `read` is to watch a grid, `write` to send messages to its agents, `control` to command its
 * boxes as a master does.
 */
export type Right = "read" | "write" | "control";

/** All rights. Each includes those before it. */
export const rights: readonly Right[] = ["read", "write", "control"];

/** What a certificate says of its owner, in a URI: `ovid:box/10.0.0.1:5000`, or `ovid:write/billing`. */
export interface Identity {
  /** The owner's role: a box, or a client with this right. */
  readonly role: "box" | Right;
  /** The box, or the name of the client. */
  readonly name: string;
}

/** What the other end of a connection has proved. */
export interface Proof {
  /** False if boxes of this grid must know a secret, and the other end has not proved that it does. */
  readonly trusted?: boolean | undefined;
  /** The peer's identity, by its certificate. Undefined without TLS: the peer may be anyone. */
  readonly identity?: Identity | undefined;
}

const form = /^ovid:(box|read|write|control)\/([\w.:[\]-]+)$/;

export function parseIdentity(uri: string): Identity | undefined {
  const [, role, name = ""] = form.exec(uri) ?? [];
  const found = ["box" as const, ...rights].find((each) => each === role);
  return found === undefined ? undefined : { role: found, name };
}

/** The identity in the alternative names of a certificate: the only URI of the form `ovid:...`. */
export function identityIn(names = ""): Identity | undefined {
  const uris = names.split(", ").filter((name) => name.startsWith("URI:ovid:"));
  return uris.length === 1 ? parseIdentity(uris[0]?.slice("URI:".length) ?? "") : undefined;
}

export function formatIdentity({ role, name }: Identity): string {
  return `ovid:${role}/${name}`;
}

/**
 * The line that revokes all of an owner's certificates from before a time. The line goes into the
 * authority's certificate file: every machine has that, and PEM ignores extra text (RFC 7468).
 */
export function formatRevocation(owner: Identity, before: Date): string {
  return `Revoked: ${describe(owner)} before ${before.toISOString()}`;
}

/** The time before which an owner's certificates are revoked, in ms; 0 for none, NaN if invalid. */
export function revokedBefore(ca: string, owner: Identity): number {
  const revocations = ca.matchAll(/^Revoked: (\S+ \S+) before (.+)$/gm);
  const name = describe(owner);
  return Math.max(
    0,
    ...Array.from(revocations, ([, each, at = ""]) => each === name ? Date.parse(at) : 0),
  );
}

/** Why the other end of a connection cannot be `box`; undefined if it may be. */
export function validateBox({ trusted, identity }: Proof, box: string): string | undefined {
  const problem = trusted === false
    ? "does not know the secret of this grid"
    : identity === undefined || (identity.role === "box" && identity.name === box)
    ? undefined
    : `has the certificate of ${describe(identity)}`;
  return problem && `peer claims to be ${JSON.stringify(box)}, but ${problem}`;
}

/** Why the other end of a connection lacks a right; undefined if it has it. */
export function validateRight({ identity }: Proof, right: Right): string | undefined {
  if (identity === undefined) return undefined;
  // A box sends mail anyway, so commands on its machine may use its certificate, too.
  const held = identity.role === "box" ? "write" : identity.role;
  return rights.indexOf(held) >= rights.indexOf(right)
    ? undefined
    : `the certificate of ${describe(identity)} allows it to ${held}, not to ${right}`;
}

/** The refusal of a peer without the secret. Peers match this text, so it must not change. */
export const lacksSecret = "it does not know the secret of this grid";

/** Why a peer is not an operator, who needs the secret and the right `control`; else undefined. */
export function validateOperator(proof: Proof): string | undefined {
  if (proof.trusted === false) return lacksSecret;
  return validateRight(proof, "control");
}

function describe({ role, name }: Identity): string {
  return `${role === "box" ? "box" : "client"} ${name}`;
}
