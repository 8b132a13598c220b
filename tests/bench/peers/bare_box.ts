// The ceiling of Ovid's stores: a program that takes the place of a box, serves the same clients, and does only what no
// store on Deno can avoid. It parses each request and answers it. Before it answers a write, it syncs it and waits until
// one other box has. It keeps no state, checks nothing, and survives no fault.

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Every client finds in it what it looks for. */
const outcome = { kind: "stored", session: 1, seat: 1, result: { kind: "released", token: 1 } };

/** Calls `take` with the lines of each read. */
async function read(connection: Deno.TcpConn, take: (lines: string[]) => void): Promise<void> {
  using _closed = connection;
  connection.setNoDelay(true);
  const buffer = new Uint8Array(1 << 16);
  for (let rest = "", count; (count = await connection.read(buffer).catch(() => null)) !== null;) {
    const lines = (rest + decoder.decode(buffer.subarray(0, count))).split("\n");
    rest = lines.pop() ?? "";
    take(lines);
  }
}

async function write(connection: Deno.TcpConn, line: string): Promise<void> {
  const bytes = encoder.encode(`${line}\n`);
  for (let done = 0; done < bytes.length;) {
    // A client may leave at any time.
    done += await connection.write(bytes.subarray(done)).catch(() => Infinity);
  }
}

const placeOf = (address: string) => ({
  hostname: "127.0.0.1",
  port: +(address.split(":")[1] ?? 0),
});

async function dial(address: string): Promise<Deno.TcpConn> {
  for (;;) {
    const connection = await Deno.connect(placeOf(address)).catch(() => undefined);
    if (connection !== undefined) return connection;
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

const [, gridFile = "", self = ""] = Deno.args;
const agents: Record<string, { box: string }> = JSON.parse(Deno.readTextFileSync(gridFile)).agents;
const [primary, ...backups] = new Set(Object.values(agents).map(({ box }) => box));
const journal = Deno.openSync(`${gridFile}.${placeOf(self).port}`, { create: true, write: true });
// As a box's journal, it grows ahead of its data.
journal.truncateSync(1 << 30);

function keep(line: string): void {
  journal.writeSync(encoder.encode(`${line}\n`));
  journal.syncDataSync();
}

const links = self === primary ? await Promise.all(backups.map(dial)) : [];
let waiting: { readonly line: string; readonly answer: () => void }[] = [];
let isCommitting = false;
let batches = 0;
let acknowledged = Promise.withResolvers<void>();
for (const link of links) {
  void read(link, (lines) => void (lines.includes(`${batches}`) && acknowledged.resolve()));
}

/** One batch at a time. Requests that arrive meanwhile share the next one. */
async function commit(): Promise<void> {
  isCommitting = true;
  await undefined;
  while (waiting.length > 0) {
    const batch = waiting;
    waiting = [];
    acknowledged = Promise.withResolvers();
    const line = `batch ${++batches} ${batch.map(({ line }) => line).join(" ")}`;
    for (const link of links) void write(link, line);
    keep(line);
    if (links.length > 0) await acknowledged.promise;
    for (const { answer } of batch) answer();
  }
  isCommitting = false;
}

function take(connection: Deno.TcpConn, line: string): void {
  const [verb, from, to] = line.split(" ", 3);
  if (verb === "batch") {
    keep(line);
    void write(connection, `${from}`);
  } else if (verb === "mail") {
    const { request, command } = JSON.parse(line.slice(line.indexOf("{")));
    const answer = () =>
      void write(connection, `mail ${to} ${from} ${JSON.stringify({ request, outcome })}`);
    if (command?.operation?.kind === "get") return answer();
    waiting.push({ line, answer });
    if (!isCommitting) void commit();
  }
}

// It ends with the benchmark, as a supervised box does.
void Deno.stdin.readable.pipeTo(new WritableStream()).then(() => Deno.exit());

for await (const connection of Deno.listen(placeOf(self))) {
  // Clients of a backup try the next box.
  void read(connection, (lines) => {
    if (self !== primary && lines[0]?.startsWith("hello ")) throw new Error("It is a backup");
    for (const line of lines) take(connection, line);
  }).catch(() => {});
}
