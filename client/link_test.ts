import { assertEquals } from "@std/assert";
import { agentId } from "../core/id.ts";
import { seededRandom } from "../core/random.ts";
import { LineDecoder } from "../transport/lines.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import type { Connection } from "../transport/transport.ts";
import { TestClock } from "../tests/rigs/clock.ts";
import { previousRelease, wireVersion } from "../transport/wire_version.ts";
import { ClientLink } from "./link.ts";

const address = "127.0.0.1:5000";

/** A minimal box: it greets, and answers pings or does not. */
class Box implements AsyncDisposable {
  readonly clock = new TestClock();
  readonly lines: string[] = [];
  connections = 0;
  isSilent = false;
  readonly #answers: (line: string) => string | undefined;
  readonly #open = new Set<Connection>();
  readonly #link: ClientLink;
  readonly downs: string[] = [];
  ups = 0;

  private constructor(network: MemoryNetwork, answers: (line: string) => string | undefined) {
    this.#answers = answers;
    this.#link = new ClientLink({
      transport: network,
      address,
      client: agentId("c1"),
      random: seededRandom(1n),
      clock: this.clock,
      mayIdle: true,
      receive: () => {},
      up: () => this.ups++,
      down: (reason) => this.downs.push(reason),
    });
  }

  static async start(answers: (line: string) => string | undefined): Promise<Box> {
    const network = new MemoryNetwork();
    const listener = await network.listen(address);
    const box = new Box(network, answers);
    (async () => {
      for (let next = await listener.accept(); next; next = await listener.accept()) {
        box.connections++;
        box.#serve(next);
      }
    })();
    return box;
  }

  async #serve(connection: Connection): Promise<void> {
    this.#open.add(connection);
    // A connection that has fallen silent stays silent.
    let isSilent = false;
    const decoder = new LineDecoder();
    for (let bytes = await connection.read(); bytes; bytes = await connection.read()) {
      isSilent ||= this.isSilent;
      for (const line of decoder.push(bytes).lines) {
        this.lines.push(line);
        const answer = this.#answers(line);
        if (answer !== undefined && !isSilent) {
          await connection.write(new TextEncoder().encode(`${answer}\n`));
        }
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#link.close();
    for (const connection of this.#open) connection.close();
    assertEquals(this.clock.timers, 0, "a closed link leaves no timer behind");
  }
}

const greet = (line: string) => line.startsWith("hello") ? `hello {"box":"${address}"}` : undefined;
const answerPings = (line: string) => line === "ping c1" ? `ping ${address}` : greet(line);

Deno.test("ClientLink: a connection that falls silent is closed and dialled anew", async () => {
  await using box = await Box.start(answerPings);
  await box.clock.advanceUntil("it is up", () => box.ups === 1);
  await box.clock.advanceUntil("several pings", () => box.lines.length >= 4);
  assertEquals(box.connections, 1);
  box.isSilent = true;
  await box.clock.advanceUntil("it is dialled anew", () => box.connections === 2);
  box.isSilent = false;
  assertEquals(box.downs, ["it has been silent for 1400 ms"]);
  await box.clock.advanceUntil("it is up again", () => box.ups === 2);
});

Deno.test("ClientLink: a connection that is never greeted is dialled anew", async () => {
  await using box = await Box.start(() => undefined);
  await box.clock.advanceUntil("it is dialled anew", () => box.connections === 2);
});

Deno.test("ClientLink: it waits longer for a greeting after one has not come, until one comes", async () => {
  // This box greets at the sixth ping, which a first connection never sends.
  let pings = 0;
  await using box = await Box.start((line) => {
    pings = line.startsWith("hello") ? 0 : pings + 1;
    return pings < 6 ? undefined : pings === 6 ? greet("hello") : answerPings(line);
  });
  await box.clock.advanceUntil(
    "it is up, and has an answer to a ping",
    () => box.ups === 1 && pings > 7,
  );
  assertEquals([box.connections, box.downs], [2, ["it has been silent for 1400 ms"]]);
  box.isSilent = true;
  await box.clock.advanceUntil("it is down again", () => box.downs.length === 2);
  assertEquals(box.downs[1], "it has been silent for 1400 ms");
});

Deno.test("ClientLink: a box that does not answer pings may be silent", async () => {
  await using box = await Box.start(greet);
  await box.clock.advanceUntil("it is pinged again and again", () => box.lines.length >= 8);
  assertEquals([box.connections, box.downs], [1, []]);
});

Deno.test("ClientLink: a box that refuses it is not dialled again at once", async () => {
  const refusal = 'hello {"refused":"too many clients are linked"}';
  await using box = await Box.start((line) => line.startsWith("hello") ? refusal : undefined);
  await box.clock.advanceUntil("the refusal", () => box.downs.length > 0);
  // After any other end it dials several times meanwhile.
  await box.clock.advance(2499);
  assertEquals([box.connections, box.downs], [1, ["too many clients are linked"]]);
  await box.clock.advanceUntil("it is dialled anew", () => box.connections === 2, 2600);
});

Deno.test("ClientLink: it refuses a box whose release is too old or too new", async () => {
  const reasons = new Map([
    [
      wireVersion - 2,
      `it runs an Ovid before ${previousRelease}. Stop the grid, and upgrade it as a whole`,
    ],
    [wireVersion + 2, "it runs an Ovid that is two or more releases newer. Upgrade this program"],
  ]);
  for (const [ovid, reason] of reasons) {
    const hello = `hello {"ovid":${ovid},"box":"${address}"}`;
    await using box = await Box.start((line) => line.startsWith("hello") ? hello : undefined);
    await box.clock.advanceUntil("the refusal", () => box.downs.length > 0);
    await box.clock.advance(2499);
    assertEquals([box.connections, box.ups, box.downs], [1, 0, [reason]]);
  }
});

Deno.test("ClientLink: it never has the port of another box", async () => {
  const network = new MemoryNetwork();
  const listener = await network.listen(address);
  const clock = new TestClock();
  const locals = ["127.0.0.1:5001", "127.0.0.1:40000"];
  await using closing = new AsyncDisposableStack();
  const up = Promise.withResolvers<void>();
  const link = new ClientLink({
    transport: {
      listen: (address) => network.listen(address),
      dial: async (address, signal) =>
        Object.assign(await network.dial(address, signal), { local: locals.shift() }),
    },
    address,
    boxes: [address, "localhost:5001"],
    client: agentId("c1"),
    random: seededRandom(1n),
    clock,
    receive: () => {},
    up: up.resolve,
    down: () => {},
  });
  closing.defer(() => link.close());
  const [unused, used] = [await listener.accept(), await clock.run(listener.accept())];
  await used?.write(new TextEncoder().encode(`${greet("hello")}\n`));
  await up.promise;
  await link.close();
  assertEquals(await unused?.read(), undefined, "nothing was said on it");
});

Deno.test("ClientLink: an idle link stops its pings, and misses a silent box just as soon", async () => {
  await using box = await Box.start((line) =>
    line.startsWith("hello") ? 'hello {"beats":true}' : `ping ${address}`
  );
  await box.clock.advanceUntil("it is idle", () => box.lines.includes("idle"));
  await box.clock.advanceUntil("it is down", () => box.downs.length > 0, 1800);
  assertEquals(box.lines.slice(1, 9), [...Array(7).fill("ping c1"), "idle"]);
  assertEquals(box.lines[9] === "ping c1", false);
});

Deno.test("ClientLink: it keeps pinging a box that offers no heartbeats", async () => {
  await using box = await Box.start(answerPings);
  await box.clock.advanceUntil("many pings", () => box.lines.length > 10);
  assertEquals([box.lines.includes("idle"), box.downs], [false, []]);
});
