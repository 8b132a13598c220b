// The baselines of the benchmarks, called ceilings: programs that use the runtime's bare sockets
// and do only the necessary work, each in a process of its own. Like the agents that they are
// compared with, they read lines from standard input and answer on standard output.

import { LineDecoder } from "../../transport/lines.ts";

const lineBytesMax = 1 << 20;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Runs one of the `roles` until standard input ends. */
export async function runBare(role: string, args: readonly string[]): Promise<void> {
  const play = Object.hasOwn(roles, role) ? roles[role] : undefined;
  if (play === undefined) {
    const known = Object.keys(roles).join(", ");
    throw new Error(`There is no role ${JSON.stringify(role)}, expected ${known}`);
  }
  await play(...args);
}

const roles: Readonly<Record<string, (...args: string[]) => Promise<void>>> = {
  listener,
  sink,
  source,
  echo,
  player,
  store,
  pinger,
};

function print(text: string): void {
  Deno.stdout.writeSync(encoder.encode(`${text}\n`));
}

/** Calls `take` with each line of standard input, until it ends. */
async function untilEnd(take: (line: string) => void): Promise<void> {
  const lines = new LineDecoder(lineBytesMax);
  await forEachRead(Deno.stdin, (bytes) => lines.push(bytes).lines.forEach(take));
}

/** Listens on a free port, and prints the port's number. */
function listen(accepted: (connection: Deno.TcpConn) => void): void {
  const listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  print(String((listener.addr as Deno.NetAddr).port));
  (async () => {
    for await (const connection of listener) {
      connection.setNoDelay(true);
      accepted(connection);
    }
  })();
}

async function connect(port: string | number): Promise<Deno.TcpConn> {
  const connection = await Deno.connect({ hostname: "127.0.0.1", port: Number(port) });
  connection.setNoDelay(true);
  return connection;
}

async function forEachRead(
  connection: Pick<Deno.TcpConn, "read">,
  take: (bytes: Uint8Array) => void | Promise<void>,
): Promise<void> {
  const buffer = new Uint8Array(1 << 16);
  for (let count = await connection.read(buffer); count !== null;) {
    await take(buffer.subarray(0, count));
    count = await connection.read(buffer);
  }
}

async function writeAll(connection: Deno.TcpConn, bytes: Uint8Array): Promise<void> {
  for (let done = 0; done < bytes.length;) done += await connection.write(bytes.subarray(done));
}

async function listener(): Promise<void> {
  listen(() => {});
  await untilEnd(() => {});
}

async function echo(): Promise<void> {
  listen((connection) => forEachRead(connection, (bytes) => writeAll(connection, bytes)));
  await untilEnd(() => {});
}

/** Splits incoming bytes into lines, and counts them. */
async function sink(): Promise<void> {
  let taken = 0;
  listen((connection) => {
    let rest = "";
    const text = new TextDecoder();
    forEachRead(connection, (bytes) => {
      const lines = (rest + text.decode(bytes, { stream: true })).split("\n");
      rest = lines.pop() ?? "";
      taken += lines.length;
    });
  });
  await untilEnd(() => print(JSON.stringify({ taken, now: performance.now() })));
}

/** How many lines a source writes at once. */
const linesAtOnce = 512;

/** Writes a stream of lines as a box would, with one write in flight at a time. */
async function source(port: string, length: string): Promise<void> {
  const connection = await connect(port);
  let running = false;
  let sent = 0;
  const run = async () => {
    while (running) {
      let text = "";
      for (let count = 0; count < linesAtOnce; count++) {
        text += `msg source sink 1 ${String(sent++ % 1e9).padEnd(Number(length), "x")}\n`;
      }
      await writeAll(connection, encoder.encode(text));
    }
  };
  let under = Promise.resolve();
  await untilEnd((line) => {
    running = line === "go";
    if (running) under = under.then(run);
  });
}

/** Sends a line, waits for its echo, and repeats. Prints the time of each round trip. */
async function player(port: string): Promise<void> {
  const connection = await connect(port);
  const line = encoder.encode("msg server partner 1 served\n");
  const buffer = new Uint8Array(1 << 12);
  let running = false;
  let times: number[] = [];
  const run = async () => {
    times = [];
    while (running) {
      const began = performance.now();
      await writeAll(connection, line);
      for (let came = 0; came < line.length;) came += await connection.read(buffer) ?? line.length;
      times.push(performance.now() - began);
    }
    print(JSON.stringify(times));
  };
  await untilEnd((text) => {
    running = text === "go";
    if (running) run();
  });
}

/**
 * Answers each line once it is on disk. Lines that arrive during a sync share the next one (group
 * commit).
 */
async function store(file: string): Promise<void> {
  const journal = Deno.openSync(file, { create: true, append: true, write: true });
  let waiting: { readonly line: string; readonly connection: Deno.TcpConn }[] = [];
  let syncing = false;
  const keep = async () => {
    syncing = true;
    while (waiting.length > 0) {
      const group = waiting;
      waiting = [];
      journal.writeSync(encoder.encode(group.map(({ line }) => `${line}\n`).join("")));
      await journal.syncData();
      for (const { line, connection } of group) {
        writeAll(connection, encoder.encode(`${line.slice(0, line.indexOf("{"))}ok\n`));
      }
    }
    syncing = false;
  };
  listen((connection) => {
    let rest = "";
    forEachRead(connection, (bytes) => {
      const lines = (rest + decoder.decode(bytes)).split("\n");
      rest = lines.pop() ?? "";
      for (const line of lines) waiting.push({ line, connection });
      if (!syncing) keep();
    });
  });
  await untilEnd(() => {});
}

/**
 * Connects to the ports named on standard input, and pings each connection every `every`
 * milliseconds.
 */
async function pinger(every: string): Promise<void> {
  const everyMs = Number(every);
  const line = encoder.encode("ping 127.0.0.1:5000\n");
  const connections: Deno.TcpConn[] = [];
  const take = (connection: Deno.TcpConn) => {
    connections.push(connection);
    forEachRead(connection, () => {});
  };
  listen(take);
  const ping = () => {
    for (const connection of connections) writeAll(connection, line);
    // Align the pings to the clock, so that all processes send at the same moments, as boxes do.
    setTimeout(ping, everyMs - Date.now() % everyMs);
  };
  ping();
  await untilEnd(async (ports) => {
    for (const port of JSON.parse(ports)) take(await connect(port));
    print("connected");
  });
}

if (import.meta.main) {
  const [role = "", ...args] = Deno.args;
  await runBare(role, args);
  // The benchmark has ended without killing this process. Throw to exit, since sockets and timers
  // would keep it alive.
  throw new Error("Standard input has ended");
}
