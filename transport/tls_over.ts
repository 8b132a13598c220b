// Mutual TLS over the connections of another transport, such as NATS: both ends know who the other is, and the
// server between them can neither read nor change what they say. tls.ts does the same over TCP.

import type { Duplex } from "node:stream";
import { connect, createServer, type TLSSocket } from "node:tls";
import { messageOf } from "../core/error.ts";
import type { Identity } from "./identity.ts";
import { NodeConnection, socketOver } from "./node_tcp.ts";
import { explained, greet, Keyring, type TlsOptions, whyRefused } from "./tls.ts";
import type { Connection, Transport } from "./transport.ts";

/** Wraps `transport` in TLS. The caller must still use that transport's `beat` and `close`. */
export function tlsOver(transport: Transport, { keys, refused = () => {} }: TlsOptions): Transport {
  const keyring = new Keyring(keys);
  return {
    dial(address, signal) {
      const open = async () => socketOver(await transport.dial(address, signal), () => {});
      return explained(address, keyring, { open, signal }, async (shown) => {
        const connection = new SecureConnection(
          await transport.dial(address, signal),
          async (socket) => {
            const secure = connect({ socket, ...shown, checkServerIdentity: () => undefined });
            return await greet(secure, address, signal, keyring);
          },
        );
        await connection.secured;
        return connection;
      });
    },
    async listen(address) {
      const listener = await transport.listen(address);
      const arrive = () =>
        listener.accept().then((connection) => {
          if (connection === undefined) return undefined;
          const secure = new SecureConnection(connection, (socket) => answer(socket, keyring));
          secure.secured.catch((error) => refused(messageOf(error)));
          return secure;
        });
      // Accept ahead of the caller, since the dialling end waits for the handshake.
      let next = arrive();
      // The next accept reports the failure.
      next.catch(() => {});
      return {
        address: listener.address,
        accept() {
          const first = next;
          next = first.then((connection) => connection && arrive(), arrive);
          next.catch(() => {});
          return first;
        },
        close() {
          listener.close();
          next.then((connection) => connection?.close(), () => {});
        },
      };
    },
  };
}

/** Runs the listening end's TLS handshake. */
function answer(socket: Duplex, keyring: Keyring): Promise<NodeConnection> {
  return new Promise((done, fail) => {
    const asks = { requestCert: true, rejectUnauthorized: true, minVersion: "TLSv1.3" } as const;
    const server = createServer({ ...keyring.read(), ...asks }, (secure: TLSSocket) => {
      try {
        done(new NodeConnection(secure, keyring.identify(secure)));
      } catch (error) {
        fail(error);
      }
    });
    server.on("tlsClientError", (error, secure) => fail(new Error(whyRefused(error, secure))));
    // The server's own error, which says more, may follow the close.
    socket.on("close", () => setImmediate(() => fail(new Error("it closed during the handshake"))));
    server.emit("connection", socket);
  });
}

/** A connection that can be used at once: reads and writes wait for the handshake. */
class SecureConnection implements Connection {
  readonly remote: string;
  /** Resolves after the handshake. */
  readonly secured: Promise<Connection>;
  identity?: Identity;
  readonly #inner: Connection;
  readonly #socket: Duplex;
  #error: unknown;

  constructor(inner: Connection, shakeHands: (socket: Duplex) => Promise<Connection>) {
    this.remote = inner.remote;
    this.#inner = inner;
    this.#socket = socketOver(inner, (error) => this.#error = error);
    this.secured = shakeHands(this.#socket).then((secure) => {
      if (secure.identity !== undefined) this.identity = secure.identity;
      return secure;
    });
    this.secured.catch(() => this.close());
  }

  get aliveAt(): number | undefined {
    return this.#inner.aliveAt;
  }

  async read(): Promise<Uint8Array | undefined> {
    return await (await this.secured).read();
  }

  async write(bytes: Uint8Array): Promise<void> {
    await (await this.secured).write(bytes);
    // A destroyed socket silently drops what it has not written, so report that here.
    if (this.#socket.destroyed || this.#error !== undefined) {
      throw this.#error ?? new Error("Cannot write: the connection is closed");
    }
  }

  close(): void {
    this.secured.then((secure) => secure.close(), () => {});
    this.#socket.destroy();
  }
}
