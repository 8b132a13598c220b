// Measures durable puts of 64 clients, each of which sends its next request when it gets an answer.
// A box with a kvs_replica is compared with a bare server that appends the same requests to a file,
// and syncs them in groups before it answers.

import { join } from "@std/path";
import { isRefused } from "../../transport/address.ts";
import { LineDecoder } from "../../transport/lines.ts";
import { pause } from "../../transport/pause.ts";
import { tcp } from "../../transport/tcp.ts";
import type { Connection } from "../../transport/transport.ts";
import { bareCommand } from "./bare_command.ts";
import { Boxes } from "./boxes.ts";
import { type Contender, contender, type Contest } from "./contest.ts";
import { Process, type Self } from "./process.ts";

const clients = 64;
const leadMs = 200;
const sliceMs = 800;
const value = "x".repeat(64);
const encoder = new TextEncoder();
const never = new AbortController().signal;

/** The line of a request. Each client has one request in flight at a time. */
function requestLine(client: string, request: number): string {
  const key = `k${request % 100}`;
  const message = { type: "put", origin: client, session: 1, request, key, value };
  return `mail ${client} store ${JSON.stringify(message)}\n`;
}

/** A client on a bare socket, so that both servers face the same load. */
class Client implements AsyncDisposable {
  readonly #connection: Connection;
  readonly #name: string;
  readonly #reading: Promise<void>;
  #answered = () => {};
  #request = 0;

  constructor(connection: Connection, name: string) {
    this.#connection = connection;
    this.#name = name;
    this.#reading = this.#read();
  }

  static async open(address: string, index: number): Promise<Client> {
    const name = `client-${index}`;
    const client = new Client(await tcp.dial(address, never), name);
    await client.#write(`hello ${JSON.stringify({ client: name })}\n`);
    return client;
  }

  async put(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#answered = resolve;
      this.#write(requestLine(this.#name, ++this.#request)).catch(reject);
    });
  }

  async #write(line: string): Promise<void> {
    await this.#connection.write(encoder.encode(line));
  }

  async #read(): Promise<void> {
    const decoder = new LineDecoder();
    for (let bytes = await this.#connection.read(); bytes !== undefined;) {
      for (const line of decoder.push(bytes).lines) if (line.startsWith("mail ")) this.#answered();
      bytes = await this.#connection.read();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#connection.close();
    await this.#reading;
  }
}

/** Measures the puts per second of all clients together. */
async function rate(all: readonly Client[]): Promise<number> {
  let count = 0;
  let stopped = false;
  const loops = all.map(async (client) => {
    for (; !stopped; count++) await client.put();
  });
  await pause(leadMs);
  const before = count;
  const began = performance.now();
  await pause(sliceMs);
  const figure = (count - before) / (performance.now() - began) * 1000;
  stopped = true;
  await Promise.all(loops);
  return figure;
}

async function putsContender(address: string, server: AsyncDisposable): Promise<Contender> {
  const all = await Promise.all(
    Array.from({ length: clients }, (_, index) => Client.open(address, index)),
  );
  return contender(() => rate(all), ...all, server);
}

async function oneBox(self: Self): Promise<Contender> {
  const boxes = new Boxes(self, [[{ id: "store", type: "kvs_replica" }]], false);
  await whenOpen(boxes.addresses[0] ?? "");
  return await putsContender(boxes.addresses[0] ?? "", boxes);
}

async function bareServer(self: Self): Promise<Contender> {
  const server = new AsyncDisposableStack();
  const folder = Deno.makeTempDirSync({ prefix: "ovid-bench-" });
  server.defer(() => Deno.remove(folder, { recursive: true }));
  const store = server.use(new Process(bareCommand(self, ["store", join(folder, "journal")])));
  return await putsContender(`127.0.0.1:${await store.hear()}`, server);
}

/** Waits until a server listens on an address. */
async function whenOpen(address: string): Promise<void> {
  for (;;) {
    try {
      return (await tcp.dial(address, never)).close();
    } catch (error) {
      if (!isRefused(error)) throw error;
      await pause(5);
    }
  }
}

/**
 * Measures how many records per second the disk takes, synced in groups of one record per client.
 */
async function groupCommit(): Promise<number> {
  const path = Deno.makeTempFileSync({ prefix: "ovid-bench-" });
  const file = Deno.openSync(path, { write: true, append: true });
  const group = encoder.encode(requestLine("client-1", 1).repeat(clients));
  const began = performance.now();
  let records = 0;
  for (; performance.now() - began < sliceMs / 4; records += clients) {
    file.writeSync(group);
    await file.syncData();
  }
  file.close();
  Deno.removeSync(path);
  return records / (performance.now() - began) * 1000;
}

/** The contest of `ovid bench puts`. */
export const putsContest: Contest = {
  name: "puts",
  title: `durable puts of ${clients} clients to a kvs_replica`,
  ceilingTitle: "a bare server that appends the same requests and syncs them in groups",
  unit: "puts a second",
  more: true,
  wanted: 0.5,
  reference: 69_000,
  fitness: groupCommit,
  ovid: oneBox,
  ceiling: bareServer,
};
