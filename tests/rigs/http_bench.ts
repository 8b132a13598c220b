// The real device `http` on a free port, with the test in the place of the agent.

import { HttpServers } from "../../box/devices/http.ts";
import { type HttpEvent, type HttpLimits, httpLimits } from "../../core/devices.ts";
import { agentId } from "../../core/id.ts";
import { Backlog } from "../../transport/backlog.ts";
import { tcp } from "../../transport/tcp.ts";
import type { Transport } from "../../transport/transport.ts";

export const agent = agentId("g");
export const json = "application/json";

/** What HTTP clients see of an agent that the test plays. */
export async function bench(
  limits: Partial<HttpLimits> = {},
  transport: Transport = tcp,
  origins: string[] = [],
  filesMax = Infinity,
) {
  const notes: string[] = [];
  const backlog = new Backlog(8 << 20);
  const events: HttpEvent[] = [];
  const wakers: (() => void)[] = [];
  const servers = new HttpServers({
    transport,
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
  servers.takeOutput(agent, { type: "listen", hostname: "127.0.0.1", port: 0, origins });
  const { port } = await next("listening");
  const connect = () => Deno.connect({ hostname: "127.0.0.1", port });
  return {
    servers,
    backlog,
    notes,
    next,
    connect,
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

export async function send(connection: Deno.TcpConn, text: string): Promise<void> {
  let bytes = new TextEncoder().encode(text);
  while (bytes.length > 0) bytes = bytes.subarray(await connection.write(bytes));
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
