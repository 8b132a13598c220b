// The port at which masters command a box: loopback only, any number of masters, each answered in order. Invalid input
// never ends the box. A master that does not read its answers is not read from either.

import type { Answer } from "../../core/messages/membership.ts";
import { messageOf } from "../../core/error.ts";
import type { Share } from "../../transport/mesh/backlog.ts";
import { validateRight } from "../../transport/identity.ts";
import { LineDecoder } from "../../transport/lines.ts";
import { arrivals, listenWhenFree } from "../../transport/listen.ts";
import type { Connection, Listener } from "../../transport/transport.ts";
import type { BoxNetwork } from "./network.ts";
import { isWebRequest } from "../../transport/wire.ts";

/** The lowest port that a master may use: those below are for links between boxes. */
export const masterPortMin = 10_000;

/** How many masters may be connected at once; a further one replaces the one that has been idle longest. */
export const mastersMax = 64;

/** The longest command, in bytes. */
export const commandBytesMax = 1024 * 1024;

export interface MasterPortOptions extends BoxNetwork {
  readonly port: number;
  /** Answers a command; broadcasts and crashes have been carried out when it returns. */
  readonly command: (line: string) => Answer;
}

/** The most characters of answers in one write. A few bytes of commands may ask for the log a thousand times. */
const answerCharactersMax = 1 << 16;

interface Master {
  readonly connection: Connection;
  readonly share: Share;
}

/** Serves masters until it is closed. */
export class MasterPort {
  readonly #options: MasterPortOptions;
  /** The connected masters, the longest idle first. */
  readonly #masters = new Set<Master>();
  #listener: Listener | undefined;
  #tasks = new Set<Promise<void>>();
  readonly #end = new AbortController();

  constructor(options: MasterPortOptions) {
    this.#options = options;
  }

  /** @throws {Error} if the port is taken. */
  async start(): Promise<void> {
    const { transport, port, clock } = this.#options;
    try {
      const address = `127.0.0.1:${port}`;
      this.#listener = await listenWhenFree(transport, address, this.#end.signal, () => {
        this.#options.note("master.waits", `an old connection holds ${address}`);
      }, clock);
    } catch (error) {
      const why = `Cannot listen for masters on 127.0.0.1:${port}: ${messageOf(error)}`;
      throw new Error(why, { cause: error });
    }
    this.#track(this.#accept(this.#listener));
  }

  get address(): string | undefined {
    return this.#listener?.address;
  }

  async close(): Promise<void> {
    this.#end.abort();
    this.#listener?.close();
    for (const master of this.#masters) master.connection.close();
    await Promise.all(this.#tasks);
  }

  #track(task: Promise<void>): void {
    this.#tasks.add(task);
    task.finally(() => this.#tasks.delete(task));
  }

  async #accept(listener: Listener): Promise<void> {
    const { backlog, note, clock } = this.#options;
    const failed = (error: unknown) => note("master.accept", messageOf(error));
    for await (const connection of arrivals(listener, this.#end.signal, failed, clock)) {
      const problem = validateRight(connection, "control");
      if (problem !== undefined) {
        note("master.refused", problem);
        connection.close();
        continue;
      }
      const share = backlog.join(() => {
        backlog.leave(share);
        connection.close();
      });
      const master = { connection, share };
      this.#masters.add(master);
      const [oldest = master] = this.#masters;
      if (this.#masters.size > mastersMax) {
        note("master.dropped", `more than ${mastersMax} masters`);
        this.#masters.delete(oldest);
        oldest.connection.close();
      }
      this.#track(this.#serve(master));
    }
  }

  async #serve(master: Master): Promise<void> {
    const { connection } = master;
    const decoder = new LineDecoder(commandBytesMax);
    try {
      while (true) {
        const bytes = await connection.read();
        if (bytes === undefined) break;
        if (this.#masters.delete(master)) this.#masters.add(master);
        const { lines, problem } = decoder.push(bytes);
        await this.#answer(lines, master);
        if (problem !== undefined) throw new Error(problem);
      }
    } catch (error) {
      this.#options.note("master.closed", messageOf(error));
    } finally {
      this.#masters.delete(master);
      this.#options.backlog.leave(master.share);
      connection.close();
    }
  }

  async #answer(lines: readonly string[], master: Master): Promise<void> {
    let replies = "";
    for (const line of lines) {
      // A web page in a browser on this machine must not be able to post `crash` here.
      if (isWebRequest(line)) throw new Error("The line is an HTTP request");
      if (line.trim() === "") continue;
      const { reply } = this.#options.command(line);
      if (reply !== undefined) replies += `${reply}\n`;
      if (replies.length < answerCharactersMax) continue;
      await this.#write(replies, master);
      replies = "";
    }
    if (replies !== "") await this.#write(replies, master);
  }

  async #write(text: string, { connection, share }: Master): Promise<void> {
    const { backlog } = this.#options;
    const bytes = new TextEncoder().encode(text);
    if (!backlog.reserve(share, bytes.length)) throw new Error("Too much waits to be read");
    await connection.write(bytes);
    backlog.release(share, bytes.length);
  }
}
