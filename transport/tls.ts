// Mutual TLS: both ends show a certificate of the grid's authority, and each learns who the other is. It uses node:tls
// on Deno as well, since Deno's own listener accepts clients without a certificate.

import { createServer, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { SecureContextOptions, TLSSocket } from "node:tls";
import { messageOf } from "../core/error.ts";
import { addressError } from "./address.ts";
import { isUnverified, peerCertificateOf, validateDates, validateOwnDates } from "./expiry.ts";
import { type Identity, identityIn, revokedBefore } from "./identity.ts";
import { dialSocket, listenWith, NodeConnection } from "./node_tcp.ts";
import type { Connection, Listener, Transport } from "./transport.ts";
import { type OptionTable, requireOptions } from "../core/text/option_table.ts";

/** What one end of a connection shows and accepts, each as PEM text. */
export interface TlsKeys {
  /** The certificate of the authority that must have signed the other end's certificate. */
  readonly ca: string;
  /** The certificate that this end shows. */
  readonly cert: string;
  /** The private key of `cert`. */
  readonly key: string;
}

/** The options of {@linkcode tls}. */
export interface TlsOptions {
  /** Called for each connection, so that certificates can be replaced while a program runs. */
  readonly keys: () => TlsKeys;
  /** Called for each connection that was refused, and if `keys` has failed. */
  readonly refused?: (reason: string) => void;
  /** How long the handshake of an accepted connection may take; default 5 s. */
  readonly handshakeMs?: number;
}

const tlsOptions: OptionTable<TlsOptions> = {
  keys: true,
  refused: true,
  handshakeMs: true,
};

const revoked = "its certificate is revoked";

/** The most accepted connections with an unfinished handshake. A further one evicts the oldest. */
const handshakesMax = 256;

/**
 * Connections by mutual TLS. Host names in certificates do not count: a box is known by its name, wherever it runs.
 *
 * @example
 * ```ts ignore
 * import { readFileSync } from "node:fs";
 * import { AgentClient, tls } from "ovid/client";
 *
 * const read = (name: string) => readFileSync(`keys/${name}`, "utf8");
 * const keys = () => ({ ca: read("ca.crt"), cert: read("client.crt"), key: read("client.key") });
 * const client = new AgentClient({ agent: "orders", boxes: ["127.0.0.1:5101"], transport: tls({ keys }) });
 * ```
 */
export function tls(options: TlsOptions): Transport {
  requireOptions("use TLS", options, tlsOptions);
  const keyring = new Keyring(options.keys);
  return {
    listen: (address) => listen(address, keyring, options),
    dial: (address, signal) => dial(address, signal, keyring),
  };
}

/**
 * A transport's certificates and open connections. A connection is closed when its peer's
 * certificate is revoked.
 *
 * @internal
 */
export class Keyring {
  readonly #keys: TlsOptions["keys"];
  /** The open connections, with the owner of the certificate at the other end and the time from which it is valid. */
  readonly #open = new Map<TLSSocket, readonly [owner: Identity, since: number]>();
  #ca = "";

  constructor(keys: TlsOptions["keys"]) {
    this.#keys = keys;
  }

  /** Reads the current certificates, and closes the connections of newly revoked peers. */
  read(): TlsKeys {
    const keys = this.#keys();
    // Without an authority's certificate, node:tls would trust the public authorities instead.
    if (!/-----BEGIN [\w ]*CERTIFICATE-----/.test(keys.ca)) {
      throw new Error("Cannot use certificates: that of the authority is missing");
    }
    if (keys.ca === this.#ca) return keys;
    this.#ca = keys.ca;
    for (const [socket, [owner, since]] of this.#open) {
      if (this.#isRevoked(owner, since)) socket.destroy(new Error(revoked));
    }
    return keys;
  }

  /**
   * Who is at the other end, by its certificate.
   *
   * @throws {Error} if the certificate names no box or client, or is revoked.
   */
  identify(socket: TLSSocket): Identity {
    const { subjectaltname, valid_from } = socket.getPeerCertificate();
    const owner = identityIn(subjectaltname);
    if (owner === undefined) throw new Error("its certificate names neither a box nor a client");
    const since = Date.parse(valid_from);
    if (this.#isRevoked(owner, since)) throw new Error(revoked);
    this.#open.set(socket, [owner, since]);
    socket.on("close", () => this.#open.delete(socket));
    return owner;
  }

  /** Whether a certificate valid from `since` is revoked. An unparsable time counts as revoked. */
  #isRevoked(owner: Identity, since: number): boolean {
    return !(since >= revokedBefore(this.#ca, owner));
  }
}

/** Loads node:tls lazily, since that takes 20 ms and most programs do not need it. */
const loadTls = () => import("node:tls");

async function listen(
  address: string,
  keyring: Keyring,
  { refused = () => {}, handshakeMs = 5000 }: TlsOptions,
): Promise<Listener> {
  const context = (): SecureContextOptions => ({ ...keyring.read(), minVersion: "TLSv1.3" });
  const tlsServer = (await loadTls()).createServer({
    ...context(),
    requestCert: true,
    rejectUnauthorized: true,
    handshakeTimeout: handshakeMs,
    pauseOnConnect: true,
  });
  const server = createServer({ pauseOnConnect: true });
  const listener = await listenWith(server, address);
  // Sockets in their handshake, oldest first. Keyed by address, since the TLS server wraps each
  // socket.
  const handshaking = new Map<string, Socket>();
  const greet = inTurns((socket) => {
    try {
      tlsServer.setSecureContext(context());
    } catch (error) {
      refused(`used the previous certificate: ${messageOf(error)}`);
    }
    if (!socket.destroyed) tlsServer.emit("connection", socket);
  });
  server.on("connection", (socket) => {
    const remote = remoteOf(socket);
    handshaking.set(remote, socket);
    socket.on("error", () => {});
    socket.on("close", () => handshaking.delete(remote));
    const [oldest] = handshaking.values();
    if (handshaking.size > handshakesMax) oldest?.destroy();
    greet(socket);
  });
  tlsServer.on("tlsClientError", (error, socket) => {
    refused(whyRefused(error, socket));
    socket.destroy();
  });
  tlsServer.on("secureConnection", (socket) => {
    handshaking.delete(remoteOf(socket));
    try {
      listener.offer(new NodeConnection(socket, keyring.identify(socket)));
    } catch (error) {
      socket.destroy();
      refused(messageOf(error));
    }
  });
  return {
    address: listener.address,
    accept: () => listener.accept(),
    close() {
      listener.close();
      for (const socket of handshaking.values()) socket.destroy();
    },
  };
}

/**
 * Why an accepted connection's handshake failed. Deno does not expose a certificate that it
 * refuses.
 *
 * @internal
 */
export function whyRefused({ message }: Error, { authorizationError }: TLSSocket): string {
  if (/CertificateExpired/.test(message)) {
    return "the certificate of this box has expired, or is not valid yet, by the clock of the other end";
  }
  if (isUnverified(authorizationError)) {
    return "its certificate has expired, or is of another authority";
  }
  return authorizationError ? `${authorizationError}` : message;
}

const remoteOf = ({ remoteAddress, remotePort }: Socket) => `${remoteAddress} ${remotePort}`;

/** Calls `act` for one socket per event loop turn, so that a flood cannot starve other work. */
function inTurns(act: (socket: Socket) => void): (socket: Socket) => void {
  const waiting: Socket[] = [];
  const next = () => {
    const [socket] = waiting;
    if (socket === undefined) return;
    act(socket);
    setImmediate(() => {
      waiting.shift();
      next();
    });
  };
  return (socket) => {
    if (waiting.push(socket) === 1) next();
  };
}

function dial(address: string, signal: AbortSignal, keyring: Keyring): Promise<Connection> {
  const open = () => dialSocket(address, signal);
  return explained(address, keyring, { open, signal }, async (shown) => {
    const { connect } = await loadTls();
    const socket = await open();
    try {
      const secure = connect({ socket, ...shown, checkServerIdentity: () => undefined });
      return await greet(secure, address, signal, keyring);
    } catch (error) {
      // Node throws at once for a key that does not fit its certificate.
      socket.destroy();
      throw error;
    }
  });
}

/**
 * Dials by calling `attempt`, and throws a clear error if either end's certificate has expired.
 *
 * @param again Opens another connection to the same box.
 * @internal
 */
export async function explained<T extends Connection>(
  address: string,
  keyring: Keyring,
  again: { readonly open: () => Promise<Duplex>; readonly signal: AbortSignal },
  attempt: (shown: TlsKeys) => Promise<T>,
): Promise<T> {
  const shown = keyring.read();
  const own = await validateOwnDates(shown.cert);
  const connection = await attempt(shown).catch(async (error) => {
    if (!isUnverified(error.cause?.code)) throw error;
    const certificate = await peerCertificateOf(again.open, shown, again.signal);
    if (certificate === undefined) throw error;
    const problem = validateDates(certificate.valid_from, certificate.valid_to) ??
      "is not signed by this grid's authority";
    throw addressError("dial", address, new Error(`its certificate ${problem}`, { cause: error }));
  });
  if (own === undefined) return connection;
  // In TLS 1.3 the dialling end finishes first. The peer then hangs up without saying why.
  connection.close();
  throw addressError("dial", address, `this program's own certificate ${own}`);
}

/** Waits for the end of the handshake with a box. */
export function greet(
  secure: TLSSocket,
  address: string,
  signal: AbortSignal,
  keyring: Keyring,
): Promise<Connection> {
  return new Promise((done, fail) => {
    const end = (reason: unknown) => {
      signal.removeEventListener("abort", abort);
      secure.destroy();
      fail(addressError("dial", address, reason));
    };
    const abort = () => end(signal.reason);
    signal.addEventListener("abort", abort);
    secure.on("error", end);
    if (signal.aborted) return abort();
    secure.once("secureConnect", () => {
      let identity: Identity;
      try {
        identity = keyring.identify(secure);
      } catch (error) {
        return end(error);
      }
      if (identity.role !== "box") return end("the certificate there is not that of a box");
      signal.removeEventListener("abort", abort);
      secure.off("error", end);
      done(new NodeConnection(secure, identity));
    });
  });
}
