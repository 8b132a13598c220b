// The load generator for servers of HTTP/1.1: a keep-alive connection for each concurrent call, and no pipelining. It
// writes to plain sockets, since Node's HTTP client takes more processor time for a request than a fast server does.

import { connect, type Socket } from "node:net";

export class HttpLoad {
  readonly #address: string;
  readonly #idle: HttpLine[] = [];

  constructor(address: string) {
    this.#address = address;
  }

  /**
   * Sends JSON, or no body at all, and returns the JSON of the answer.
   *
   * @throws {Error} unless the status is 200.
   */
  async post(path: string, body?: object): Promise<unknown> {
    const text = body === undefined ? "" : JSON.stringify(body);
    const type = body === undefined ? "" : "content-type: application/json\r\n";
    const head = `POST ${path} HTTP/1.1\r\nhost: ${this.#address}\r\n${type}`;
    const line = this.#idle.pop() ?? new HttpLine(this.#address);
    const answer = await line.ask(`${head}content-length: ${text.length}\r\n\r\n${text}`);
    this.#idle.push(line);
    return JSON.parse(answer);
  }
}

/** One connection. All that it carries is ASCII, so that characters and bytes count the same. */
class HttpLine {
  readonly #socket: Socket;
  #arrived = "";
  #waiting: { resolve(answer: string): void; reject(error: Error): void } | undefined;

  constructor(address: string) {
    const [host = "", port] = address.split(":");
    this.#socket = connect({ host, port: Number(port), noDelay: true })
      .on("data", (bytes) => this.#take(bytes.toString("latin1")))
      .on("error", (error) => this.#waiting?.reject(error))
      .on("close", () => this.#waiting?.reject(new Error(`${address} has closed a connection`)));
  }

  ask(request: string): Promise<string> {
    this.#socket.write(request, "latin1");
    // Node 20 has no Promise.withResolvers.
    return new Promise((resolve, reject) => this.#waiting = { resolve, reject });
  }

  #take(text: string): void {
    const arrived = this.#arrived += text;
    const start = arrived.indexOf("\r\n\r\n") + 4;
    if (start < 4) return;
    const length = Number(/\r\ncontent-length: *(\d+)\r\n/i.exec(arrived)?.[1]);
    if (arrived.length < start + length) return;
    this.#arrived = "";
    if (arrived.startsWith("HTTP/1.1 200 ") && arrived.length === start + length) {
      this.#waiting?.resolve(arrived.slice(start));
    } else this.#socket.destroy(new Error(`Unexpected answer: ${arrived}`));
  }
}

/**
 * One request that is not measured.
 *
 * @throws {Error} unless it succeeds.
 */
export async function fetchText(url: string, init?: RequestInit): Promise<string> {
  const response = await fetch(url, init);
  const text = await response.text();
  if (!response.ok) throw new Error(`${url} answered ${response.status}: ${text}`);
  return text;
}
