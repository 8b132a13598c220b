// A port that is open before its box has started. The box reads the hellos of peers that dial it,
// and may so learn which grid it belongs to. The mesh later accepts those connections with no bytes
// lost.

import type { Json } from "../../core/data/data.ts";
import type { Connection, Listener } from "../transport.ts";
import { parseFrame } from "../wire.ts";
import { OpeningConnection } from "../opening.ts";

/** How many connections are accepted early. Further ones wait in the system's backlog. */
const waitingMax = 64;

export type Hello = { readonly [key: string]: Json | undefined };

export class EarlyListener implements Listener {
  readonly address: string;
  readonly #listener: Listener;
  readonly #waiting = new Set<Connection>();
  /** Settles when the loop that accepts connections early has ended. */
  #accepting: Promise<void> | undefined;
  #isEarly = true;

  /** @param hear Called with each connection's first hello. Returns true to keep the connection. */
  constructor(listener: Listener, hear: (hello: Hello, from: Connection) => boolean) {
    this.address = listener.address;
    this.#listener = listener;
    this.#accepting = this.#acceptEarly(hear);
  }

  async accept(): Promise<Connection | undefined> {
    this.#isEarly = false;
    if (this.#waiting.size === 0 && this.#accepting !== undefined) {
      await this.#accepting;
      this.#accepting = undefined;
    }
    const [first] = this.#waiting;
    if (first === undefined) return await this.#listener.accept();
    this.#waiting.delete(first);
    return first;
  }

  close(): void {
    this.#isEarly = false;
    this.#listener.close();
    for (const connection of this.#waiting) connection.close();
    this.#waiting.clear();
  }

  async #acceptEarly(hear: (hello: Hello, from: Connection) => boolean): Promise<void> {
    while (this.#isEarly && this.#waiting.size < waitingMax) {
      // The mesh will get the same error, and report it.
      const connection = await this.#listener.accept().catch(() => undefined);
      if (connection === undefined) return;
      if (!this.#isEarly) return void this.#waiting.add(connection);
      const first = connection.read();
      const opening = first.then((rest) => ({ rest, trusted: connection.trusted }));
      const peeked = new OpeningConnection(connection, opening);
      this.#waiting.add(peeked);
      first.then((bytes) => {
        const hello = this.#isEarly ? helloIn(bytes) : undefined;
        if (hello === undefined || hear(hello, connection)) return;
        this.#waiting.delete(peeked);
        connection.close();
      }, () => {}); // Its next reader hears of the error.
    }
  }
}

function helloIn(bytes: Uint8Array | undefined): Hello | undefined {
  const [line = ""] = new TextDecoder().decode(bytes).split("\n", 1);
  const frame = parseFrame(line, "grid");
  return frame.kind === "hello" ? frame.hello : undefined;
}
