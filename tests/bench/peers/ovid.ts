// Ovid's stores under load: boxes of the current build, and clients that talk to their agents over bare sockets.

import { Boxes } from "../../../master/bench/boxes.ts";
import type { Self } from "../../../master/bench/process.ts";
import type { Client, Store, Work } from "./load.ts";
import { LineSocket, Socket } from "./socket.ts";

/** The part of an agent's reply that clients look at. */
interface Reply {
  readonly type: string;
  readonly outcome?: {
    readonly kind: string;
    readonly session?: number;
    readonly result?: { readonly kind: string };
  };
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

function expect<T>(value: T | undefined, reply: Reply): T {
  if (value === undefined) throw new Error(`Ovid answered ${JSON.stringify(reply)}`);
  return value;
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
      expect(reply.outcome?.kind === "stored" || undefined, reply);
    },
    [Symbol.dispose]: () => guest[Symbol.dispose](),
  };
}

const replicas = ["r0", "r1", "r2"];

/** Three `vr_replica`s with the machine `kv`, with all defaults. */
export class ReplicatedStore implements Store {
  readonly boxes: Boxes;

  constructor(self: Self) {
    const attrs = { replicas, machine: "kv" };
    this.boxes = new Boxes(self, replicas.map((id) => [{ id, type: "vr_replica", attrs }]), false);
  }

  connect(work: Work): Promise<Client> {
    return firstOf(this.boxes.addresses, async (guest, at) => {
      const replica = replicas[at] ?? "";
      const open = { type: "request", client: guest.name, session: 0, request: 1 };
      const opened = await guest.ask(replica, { ...open, command: { kind: "open" } });
      // A replica that is not the primary names the primary instead.
      const session = opened.outcome?.session;
      if (session === undefined) return undefined;
      let request = 0;
      return async () => {
        const operation = { kind: "put", key: work.nextKey(), value: work.value };
        const command = { kind: "apply", operation };
        const message = { ...open, session, request: ++request, command };
        const reply = await guest.ask(replica, message);
        expect(reply.outcome?.result, reply);
      };
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.boxes[Symbol.asyncDispose]();
  }
}

/** A client of the first box that serves it: `begin` returns the client's work there, or undefined if it is refused. */
async function firstOf(
  addresses: readonly string[],
  begin: (guest: Guest, at: number) => Promise<(() => Promise<void>) | undefined>,
): Promise<Client> {
  let cause: unknown;
  for (const [at, address] of addresses.entries()) {
    let guest: Guest | undefined;
    try {
      const opened = guest = await Guest.open(address);
      const ask = await begin(opened, at);
      if (ask !== undefined) return { ask, [Symbol.dispose]: () => opened[Symbol.dispose]() };
    } catch (error) {
      cause = error;
    }
    guest?.[Symbol.dispose]();
  }
  throw new Error("No box serves clients", { cause });
}
