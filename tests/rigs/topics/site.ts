// The agent of topic.ts on real boxes behind a gateway, and thousands of readers of its events.

import { connect, type Socket } from "node:net";
import { freePorts, Running, Workspace } from "../../e2e/shared/support.ts";
import { eventually } from "../../eventually.ts";

/** A stream of events, on a socket of its own. */
export interface Reader {
  readonly socket: Socket;
  /** All that has come, with the framing of HTTP. */
  text: string;
  /** When the last of it came. */
  at: number;
}

/** How many readers connect at once: fewer than a port's backlog. */
const connectingMax = 100;

export class Site implements AsyncDisposable {
  readonly workspace = new Workspace().copy("tests", "rigs", "topics");
  readonly addresses: readonly string[];
  readonly boxes: readonly Running[];
  readonly #readers: Reader[] = [];
  #port = 0;

  /** @param more Further fields of the agent's entry. */
  constructor(count: number, more = {}) {
    const boxes = this.addresses = freePorts(count).map((port) => `127.0.0.1:${port}`);
    const topics = { type: "./topic.ts", ...count === 1 ? { box: boxes[0] } : { boxes }, ...more };
    const web = { type: "gateway", box: boxes[0], attrs: { port: 0, expose: ["topics"] } };
    const grid = this.workspace.file("grid.json");
    Deno.writeTextFileSync(grid, JSON.stringify({ agents: { topics, web } }));
    const flags = ["--new", "--supervised", "--sandbox-ms=60000"];
    this.boxes = boxes.map((box) => new Running(["box", grid, box, ...flags]));
  }

  /** Waits until the agent answers through the gateway. */
  async up(): Promise<void> {
    await Promise.all(this.boxes.map((box) => box.up()));
    const logged = () => this.boxes.map(({ stdout, stderr }) => stdout + stderr).join("");
    const port = () => /web listens at http:\S+:(\d+);/.exec(logged())?.[1];
    this.#port = Number(await eventually("the gateway listens", port));
    await this.post("get", { key: "" });
  }

  urlOf(type: string): string {
    return `http://127.0.0.1:${this.#port}/topics/${type}`;
  }

  /** Returns the count in the answer. */
  async post(type: string, body: object): Promise<number> {
    const response = await fetch(this.urlOf(type), {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
    });
    if (!response.ok) throw new Error(`${type}: ${await response.text()}`);
    return (await response.json()).count;
  }

  /** Opens a stream for each key, and waits until all have begun. */
  async read(keys: readonly string[]): Promise<Reader[]> {
    const first = this.#readers.length;
    await inTurn(keys, connectingMax, (key) => {
      const reader = { socket: connect(this.#port, "127.0.0.1"), text: "", at: 0 };
      this.#readers.push(reader);
      reader.socket.write(`GET /topics/events?key=${key} HTTP/1.1\r\nHost: localhost\r\n\r\n`);
      return new Promise((resolve, reject) => {
        reader.socket.on("error", reject).on("data", (bytes) => {
          reader.text += bytes;
          reader.at = performance.now();
          if (reader.text.startsWith("HTTP/1.1 200")) resolve(undefined);
          else reject(new Error(reader.text));
        });
      });
    });
    return this.#readers.slice(first);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.boxes.map((box) => box[Symbol.asyncDispose]()));
    for (const { socket } of this.#readers) socket.destroy();
    this.workspace[Symbol.dispose]();
  }
}

/** Acts for each item in order, for at most so many at once. */
export async function inTurn<T>(
  items: readonly T[],
  atOnce: number,
  act: (item: T) => Promise<unknown>,
): Promise<void> {
  const rest = items.values();
  await Promise.all(Array.from({ length: atOnce }, async () => {
    for (const item of rest) await act(item);
  }));
}

/** The events that a reader has so far. */
export function eventsOf({ text }: Pick<Reader, "text">): Record<string, unknown>[] {
  return Array.from(
    text.matchAll(/(?<!^event: .*\n)^data: (.*)\n/gm),
    ([, json = ""]) => JSON.parse(json),
  );
}
