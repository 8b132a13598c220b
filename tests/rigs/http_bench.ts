// The real device `http` on a free port, with the test in the place of the agent. Its clock stands still until the test
// moves it.

import { HttpServers } from "../../box/devices/http.ts";
import { type HttpEvent, type HttpLimits, httpLimits } from "../../core/contract/devices.ts";
import { agentId } from "../../core/id.ts";
import { SendQueueLimit } from "../../transport/mesh/backlog.ts";
import { tcp } from "../../transport/tcp.ts";
import type { Connection, Transport } from "../../transport/transport.ts";
import { TestClock } from "./clock.ts";

export const agent = agentId("g");
export const json = "application/json";

/** Covers the pause after a failed accept and a short `lingerMs`. Time limits in tests must be longer. */
const skipMsMax = 50;

/** What the device has done with its sockets. Time may pass only once it has caught up with them. */
interface Traffic {
  readBytes: number;
  pendingWrites: number;
}

function counting(transport: Transport, traffic: Traffic): Transport {
  const wrap = (connection: Connection): Connection => ({
    remote: connection.remote,
    async read() {
      const bytes = await connection.read();
      traffic.readBytes += bytes?.length ?? 0;
      return bytes;
    },
    write(bytes) {
      traffic.pendingWrites++;
      return connection.write(bytes).finally(() => traffic.pendingWrites--);
    },
    close: () => connection.close(),
  });
  return {
    dial: (address, signal) => transport.dial(address, signal),
    async listen(address) {
      const listener = await transport.listen(address);
      return {
        address: listener.address,
        accept: () => listener.accept().then((connection) => connection && wrap(connection)),
        close: () => listener.close(),
      };
    },
  };
}

/** What HTTP clients see of an agent that the test plays. */
export async function bench(
  limits: Partial<HttpLimits> = {},
  transport: Transport = tcp,
  origins: string[] = [],
  filesMax = Infinity,
) {
  const notes: string[] = [];
  const backlog = new SendQueueLimit(8 << 20);
  const events: HttpEvent[] = [];
  const wakers: (() => void)[] = [];
  const clock = new TestClock();
  const traffic: Traffic = { readBytes: 0, pendingWrites: 0 };
  const servers = new HttpServers({
    transport: counting(transport, traffic),
    clock,
    backlog,
    filesMax,
    limits: { ...httpLimits, ...limits },
    event(_agent, event) {
      events.push(event);
      for (const wake of wakers.splice(0)) wake();
    },
    note: (event, detail) => notes.push(`${event} ${detail}`),
  });
  /** The next event of a type. */
  const next = async <T extends HttpEvent["type"]>(type: T) => {
    while (true) {
      const index = events.findIndex((event) => event.type === type);
      const [event] = index < 0 ? [] : events.splice(index, 1);
      if (event !== undefined) return event as Extract<HttpEvent, { type: T }>;
      await new Promise<void>((resolve) => wakers.push(resolve));
    }
  };
  servers.takeOutput(agent, {
    type: "listen",
    hostname: "127.0.0.1",
    port: 0,
    hosts: ["a"],
    origins,
  });
  const { port } = await next("listening");
  const connect = () => Deno.connect({ hostname: "127.0.0.1", port });
  return {
    servers,
    backlog,
    notes,
    next,
    connect,
    clock,
    /** Sends, and waits until the device has read that much. Nothing else may be on its way. */
    async deliver(connection: Deno.TcpConn, text: string | Uint8Array): Promise<void> {
      const before = traffic.readBytes;
      const length = await send(connection, text);
      await clock.until("the device has read it", () => traffic.readBytes >= before + length);
    },
    /** Lets time pass, once the device has written all that it has. */
    async pass(ms: number): Promise<void> {
      await clock.until("the device has written all", () => traffic.pendingWrites === 0);
      await clock.advance(ms);
    },
    /** Waits for `promise`, and skips the device's short pauses meanwhile. */
    async skipPauses<T>(promise: Promise<T>): Promise<T> {
      let isSettled = false;
      const waiting = clock.until("a promise is settled", () => isSettled, { skipMsMax });
      const [result] = await Promise.all([promise.finally(() => isSettled = true), waiting]);
      return result;
    },
    url: `http://127.0.0.1:${port}`,
    port,
    [Symbol.asyncDispose]: () => servers.close(),
  };
}

/** Everything that arrives until the other end closes. */
export async function readAll(connection: Deno.TcpConn): Promise<string> {
  const decoder = new TextDecoder();
  const buffer = new Uint8Array(65536);
  let text = "";
  try {
    for (let count; (count = await connection.read(buffer)) !== null;) {
      text += decoder.decode(buffer.subarray(0, count), { stream: true });
    }
  } catch {
    // Cut off.
  }
  connection.close();
  return text;
}

/** Returns the number of bytes. */
export async function send(connection: Deno.TcpConn, text: string | Uint8Array): Promise<number> {
  const bytes = typeof text === "string" ? new TextEncoder().encode(text) : text;
  for (let at = 0; at < bytes.length;) at += await connection.write(bytes.subarray(at));
  return bytes.length;
}

export const again = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
export const plain = "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";

/** What arrives, up to a read that ends with `last`. */
export async function readUntil(connection: Deno.TcpConn, last: string): Promise<string> {
  const buffer = new Uint8Array(65536);
  let text = "";
  while (!text.endsWith(last)) {
    const count = await connection.read(buffer);
    if (count === null) throw new Error(`Closed after ${JSON.stringify(text)}`);
    text += new TextDecoder().decode(buffer.subarray(0, count));
  }
  return text;
}
