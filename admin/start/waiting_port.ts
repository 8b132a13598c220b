// The port of a box that waits with an empty disk. It answers one hello on each connection: that of
// another box or of `ovid init` with the box's disk, and that of `ovid status` with the reason why
// the box waits. Peers and clients find the connection closed, and dial again.

import { z } from "zod";
import type { EmptyDisk, Roster } from "../../agents/birth.ts";
import { readBox } from "../../core/config/address.ts";
import type { BoxId } from "../../core/id.ts";
import { validateBox, validateOperator } from "../../transport/identity.ts";
import { arrivals } from "../../transport/listen.ts";
import { systemClock } from "../../transport/clock.ts";
import type { Connection, Listener } from "../../transport/transport.ts";
import { formatFrame, type Hello, parseFrame } from "../../transport/wire.ts";
import { wireVersion } from "../../transport/wire_version.ts";
import { rosterSchema } from "../change/box_answer.ts";

/** The start of the refusal by a box that waits with an empty disk. A refusal has no kind on the wire. */
export const waitsEmpty = "it runs no agent yet: it ";

/** How long a caller may take for its hello, and how long that may be. */
const helloLimits = { ms: 5000, length: 1 << 20 } as const;

const initSchema = z.object({ roster: rosterSchema.optional() });

/** The box behind a {@linkcode WaitingPort}. */
export interface WaitingBox {
  readonly box: BoxId;
  /** What it has stored of its disk. */
  disk(): EmptyDisk;
  /** Why it waits, in words. */
  reason(): string;
  /** Called when another box has asked, and says that it listens at `told`. */
  asked(by: BoxId, told: string | undefined): void;
  /** Called when `ovid init` has sent a roster. */
  offered(roster: Roster): void;
}

export class WaitingPort implements AsyncDisposable {
  readonly #listener: Listener;
  readonly #owner: WaitingBox;
  readonly #closed = new AbortController();
  readonly #calls = new Map<Connection, Promise<void>>();
  readonly #accepting: Promise<void>;

  constructor(listener: Listener, owner: WaitingBox) {
    this.#listener = listener;
    this.#owner = owner;
    this.#accepting = this.#accept();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed.abort();
    this.#listener.close();
    await this.#accepting;
    for (const connection of this.#calls.keys()) connection.close();
    await Promise.all(this.#calls.values());
  }

  async #accept(): Promise<void> {
    for await (const connection of arrivals(this.#listener, this.#closed.signal, () => {})) {
      const timer = systemClock.startTimer(helloLimits.ms, () => connection.close());
      // A caller whose connection breaks asks again.
      const call = this.#serve(connection).catch(() => {}).finally(() => {
        timer.stop();
        connection.close();
        this.#calls.delete(connection);
      });
      this.#calls.set(connection, call);
    }
  }

  async #serve(connection: Connection): Promise<void> {
    const hello = await readHello(connection);
    const answer = hello && this.#answerTo(hello, connection);
    if (answer === undefined) return;
    const own = { ovid: wireVersion, box: this.#owner.box, ...answer };
    const line = formatFrame({ kind: "hello", hello: own }, "grid");
    await connection.write(new TextEncoder().encode(`${line}\n`));
    // The caller closes first, so that it reads the answer before it finds the link lost.
    while (await connection.read() !== undefined);
  }

  #answerTo({ starts, at, init, status }: Hello, from: Connection) {
    const owner = this.#owner;
    if (status === true) return { refused: waitsEmpty + owner.reason() };
    if (init !== undefined) {
      const refused = validateOperator(from);
      if (refused !== undefined) return { refused };
      const { roster } = initSchema.parse(init);
      if (roster !== undefined) owner.offered(roster);
      return { empty: owner.disk() };
    }
    const { box } = readBox(String(starts));
    if (box === undefined || validateBox(from, box) !== undefined) return undefined;
    owner.asked(box, typeof at === "string" ? at : undefined);
    return { empty: owner.disk() };
  }
}

async function readHello(connection: Connection): Promise<Hello | undefined> {
  const decoder = new TextDecoder();
  let text = "";
  while (!text.includes("\n") && text.length < helloLimits.length) {
    const bytes = await connection.read();
    if (bytes === undefined) return undefined;
    text += decoder.decode(bytes, { stream: true });
  }
  const frame = parseFrame(text.slice(0, text.indexOf("\n")), "grid");
  return frame.kind === "hello" ? frame.hello : undefined;
}
