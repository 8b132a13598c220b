// Clients that talk to the agents of a box over bare sockets.

import type { Client, Work } from "./puts.ts";
import { LineSocket, Socket } from "./socket.ts";

/** The part of an agent's reply that clients look at. */
interface Reply {
  readonly type: string;
  readonly outcome?: { readonly kind: string };
}

let clients = 0;

/** A client of one box. */
export class Guest implements Disposable {
  /** A new name for each, so that no two share a session. */
  readonly name = `load-${++clients}`;
  readonly #socket: LineSocket;

  constructor(socket: LineSocket) {
    this.#socket = socket;
  }

  static async open(address: string): Promise<Guest> {
    const guest = new Guest(new LineSocket(await Socket.open(address)));
    await guest.#socket.write(`hello ${JSON.stringify({ client: guest.name })}\n`);
    return guest;
  }

  /** Sends a message to an agent of the box, and waits for the answer. */
  async ask(to: string, message: object): Promise<Reply> {
    await this.#socket.write(`mail ${this.name} ${to} ${JSON.stringify(message)}\n`);
    for (;;) {
      const line = await this.#socket.line();
      if (line.startsWith("mail ")) return JSON.parse(line.slice(line.indexOf("{")));
    }
  }

  [Symbol.dispose](): void {
    this.#socket[Symbol.dispose]();
  }
}

/** A client that puts, of a `kvs_replica` in the box at `address`. */
export async function storeClient(
  address: string,
  { value, nextKey }: Work,
  store = "store",
): Promise<Client> {
  const guest = await Guest.open(address);
  const mark = { origin: guest.name, session: 1 };
  let request = 0;
  return {
    async ask() {
      const put = { type: "put", ...mark, request: ++request, key: nextKey(), value };
      const reply = await guest.ask(store, put);
      if (reply.outcome?.kind === "stored") return;
      throw new Error(`Ovid answered ${JSON.stringify(reply)}`);
    },
    [Symbol.dispose]: () => guest[Symbol.dispose](),
  };
}
