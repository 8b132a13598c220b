// Connections between boxes that share a secret. First, each end proves that it knows the secret without revealing it:
// it answers a random number of the other end with a keyed hash. Nothing is encrypted. An attacker who can neither read
// nor change traffic on the machine's own network learns nothing and cannot join.

import type { Connection, Listener, Transport } from "./transport.ts";
import { OpeningConnection, wrapAccepted } from "./opening.ts";

const verb = "secret";
const lineBytesMax = 256;
const lineFeed = 10;
const utf8 = { encoder: new TextEncoder(), decoder: new TextDecoder() };

/** Draws a random secret of 32 bytes. */
export function drawSecret(): string {
  return crypto.getRandomValues(new Uint8Array(32)).toHex();
}

/** For an address that may only forward connections, the one on which its box listens then. */
export type Forwarding = (address: string) => string | undefined;

/**
 * Wraps `transport` for boxes that know `secret`. Dialling reaches only such boxes. Listening also accepts others, as
 * untrusted connections: programs outside the grid may join, but not as boxes.
 *
 * @param secret The secret, or a function that returns it for each new connection.
 */
export function withSecret(
  transport: Transport,
  secret: string | undefined | (() => string | undefined),
  forwarding?: Forwarding,
): Transport {
  if (secret === undefined) return transport;
  const provers = new Map<string, Prove>();
  const opened = (
    connection: Connection,
    open: (opening: Opening, prove: Prove) => Promise<boolean>,
  ) => {
    const found = typeof secret === "string" ? secret : secret();
    if (found === undefined) return connection;
    const prove = provers.get(found) ?? proverOf(found);
    provers.set(found, prove);
    const opening = new Opening(connection);
    const over = open(opening, prove).then((trusted) => ({ trusted, rest: opening.rest }));
    return new OpeningConnection(connection, over);
  };
  return {
    async dial(address, signal): Promise<Connection> {
      const connection = await transport.dial(address, signal);
      try {
        const addresses = listenersAt(address, forwarding);
        return opened(connection, (opening, prove) => askBox(opening, addresses, prove));
      } catch (error) {
        connection.close();
        throw error;
      }
    },
    async listen(address): Promise<Listener> {
      const listener = await transport.listen(address);
      return wrapAccepted(
        listener,
        (connection) =>
          opened(connection, (opening, prove) => answerBox(opening, listener.address, prove)),
      );
    },
  };
}

/** The addresses that the listener which was dialled at `address` may have. A listener knows no host name. */
function listenersAt(address: string, forwarding: Forwarding | undefined): string[] {
  const port = /^localhost(:\d+)$/.exec(address)?.[1];
  const direct = port === undefined ? [address] : [`127.0.0.1${port}`, `[::1]${port}`, address];
  return direct.concat(forwarding?.(address) ?? []);
}

function proverOf(secret: string): Prove {
  const algorithm = { name: "HMAC", hash: "SHA-256" };
  const bytes = utf8.encoder.encode(secret);
  const key = crypto.subtle.importKey("raw", bytes, algorithm, false, ["sign"]);
  // A proof holds for one direction of one connection to one address, so it cannot be relayed to another box.
  return async (...words) => {
    const text = utf8.encoder.encode(words.join(" "));
    return new Uint8Array(await crypto.subtle.sign("HMAC", await key, text)).toHex();
  };
}

type Prove = (role: "dials" | "listens", address: string, ...numbers: string[]) => Promise<string>;

/** The dialling end's handshake. Throws unless the other end knows the secret. */
async function askBox(
  opening: Opening,
  addresses: readonly string[],
  prove: Prove,
): Promise<boolean> {
  const ours = drawSecret();
  await opening.say(ours);
  const [theirs = "", proof] = await opening.words() ?? [];
  // If the connection has ended, the next read reports that.
  if (opening.ended) return false;
  for (const address of addresses) {
    if (proof !== await prove("listens", address, ours, theirs)) continue;
    await opening.say(await prove("dials", address, ours, theirs));
    return true;
  }
  throw new Error("the peer does not know the secret of this grid");
}

/**
 * The listening end's handshake. Returns whether the dialling end has proved that it knows the
 * secret.
 */
async function answerBox(opening: Opening, address: string, prove: Prove): Promise<boolean> {
  const [theirs] = await opening.words() ?? [];
  if (theirs === undefined) return false;
  const ours = drawSecret();
  await opening.say(ours, await prove("listens", address, theirs, ours));
  const [proof] = await opening.words() ?? [];
  return proof !== undefined && proof === await prove("dials", address, theirs, ours);
}

/** The lines that begin a connection. */
class Opening {
  readonly #connection: Connection;
  /** Bytes that were read but do not belong to the opening. */
  rest = new Uint8Array(0);
  /** Whether the connection ended during the opening. */
  ended = false;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  async say(...words: string[]): Promise<void> {
    await this.#connection.write(utf8.encoder.encode(`${[verb, ...words].join(" ")}\n`));
  }

  /** The words of the next line; undefined if it does not belong to the opening. */
  async words(): Promise<string[] | undefined> {
    while (!this.rest.includes(lineFeed)) {
      const begin = utf8.decoder.decode(this.rest.subarray(0, verb.length));
      if (!verb.startsWith(begin) || this.rest.length > lineBytesMax) return undefined;
      const more = await this.#connection.read();
      this.ended = more === undefined;
      if (more === undefined) return undefined;
      const all = new Uint8Array(this.rest.length + more.length);
      all.set(this.rest);
      all.set(more, this.rest.length);
      this.rest = all;
    }
    const end = this.rest.indexOf(lineFeed);
    const [first, ...words] = utf8.decoder.decode(this.rest.subarray(0, end)).split(" ");
    if (first !== verb) return undefined;
    this.rest = this.rest.slice(end + 1);
    return words;
  }
}
