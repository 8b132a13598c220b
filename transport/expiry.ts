// Finds out whether a certificate has expired. Deno reports expiry and an unknown authority alike:
// "unable to verify the first certificate". Nothing here decides who is accepted; it only explains
// a refusal.

import type { Duplex } from "node:stream";
import type { PeerCertificate, SecureContextOptions } from "node:tls";
import { unlessThrown } from "../core/error.ts";
import { unlessAborted } from "./unless_aborted.ts";

/** What is wrong with the dates of a certificate, such as `has expired on ...`; undefined if it is valid now. */
export function validateDates(validFrom: string, validTo: string): string | undefined {
  const now = Date.now();
  if (now > Date.parse(validTo)) return `has expired on ${validTo}`;
  return now < Date.parse(validFrom)
    ? `is valid from ${validFrom}, and this machine's clock is before that`
    : undefined;
}

/**
 * Reports if this end's certificate has expired. Whether it is valid yet is for the peer to judge,
 * by its own clock.
 */
export async function validateOwnDates(cert: string): Promise<string | undefined> {
  const { X509Certificate } = await import("node:crypto");
  // An unparsable certificate is reported by the handshake.
  return unlessThrown(() => validateDates("", new X509Certificate(cert).validTo));
}

/** Whether `code` is the error code that Deno gives for most certificate problems. */
export function isUnverified(code: unknown): boolean {
  return code === "UNABLE_TO_VERIFY_LEAF_SIGNATURE";
}

/** The certificate at the other end of a new connection, unchecked. The connection carries no data. */
export async function peerCertificateOf(
  open: () => Promise<Duplex>,
  shown: SecureContextOptions,
  signal: AbortSignal,
): Promise<PeerCertificate | undefined> {
  const { connect } = await import("node:tls");
  const socket = await open().catch(() => undefined);
  if (socket === undefined) return undefined;
  const seen = Promise.withResolvers<PeerCertificate | undefined>();
  const giveUp = () => seen.resolve(undefined);
  const secure = connect({ socket, ...shown, rejectUnauthorized: false });
  secure.on("error", giveUp).on("close", giveUp);
  secure.once("secureConnect", () => seen.resolve(secure.getPeerCertificate()));
  const certificate = await unlessAborted(seen.promise, signal).catch(() => undefined);
  secure.destroy();
  socket.destroy();
  return certificate;
}
