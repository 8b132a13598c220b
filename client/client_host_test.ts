import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../core/definitions/define.ts";
import { agentId } from "../core/id.ts";
import { LineDecoder } from "../transport/lines.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import type { Connection } from "../transport/transport.ts";
import { TestClock } from "../tests/rigs/clock.ts";
import { ClientHost } from "./client_host.ts";

const address = "127.0.0.1:5000";

/** Sends a message once, without repeating it, and passes on what it receives. */
const caller = defineAgent({
  type: "caller",
  version: 1,
  doc: "Calls another agent once.",
  attrs: z.object({}),
  protocol: { call: z.object({}), answer: z.object({}) },
  init: () => ({}),
  on: {
    call: (_state, _message, ctx) => ctx.sendTo(agentId("callee"), { type: "call" }),
    answer: (_state, _message, ctx) => ctx.sendTo(agentId("asker"), { type: "answer" }),
  },
});

Deno.test("Client says again what was not answered when a link stands, and nothing else", async () => {
  const network = new MemoryNetwork();
  const clock = new TestClock();
  let answers = 0;
  const host = new ClientHost({
    definition: caller,
    attrs: {},
    peers: { callee: address },
    peerType: "callee",
    transport: network,
    clock,
    receive: () => answers++,
    broken: (why) => assertEquals(why, ""),
  });
  // No box listens yet.
  host.tell({ type: "call" });
  const listener = await network.listen(address);
  const calls: number[] = [];
  let connection: Connection | undefined;
  const say = (line: string) => connection?.write(new TextEncoder().encode(`${line}\n`));
  const serving = (async () => {
    for (let link = 1; (connection = await listener.accept()) !== undefined; link++) {
      const decoder = new LineDecoder();
      for (let bytes = await connection.read(); bytes; bytes = await connection.read()) {
        for (const line of decoder.push(bytes).lines) {
          if (line.startsWith("hello")) await say(`hello {"box":"${address}"}`);
          else if (line.startsWith("mail")) calls.push(link);
        }
      }
    }
  })();
  await clock.advanceUntil("the call", () => calls.length === 1);
  connection?.close();
  await clock.advanceUntil("the call by the next link", () => calls.length === 2);
  assertEquals(calls[0] !== calls[1], true);
  await say(`mail callee ${host.id} {"type":"answer"}`);
  await clock.advanceUntil("the answer", () => answers === 1);
  host.tell({ type: "call" });
  await clock.advanceUntil("another call", () => calls.length === 3);
  connection?.close();
  await clock.advanceUntil("only that one again", () => calls.length === 4);
  await host.close();
  listener.close();
  await serving;
  assertEquals(calls.length, 4);
});

Deno.test("Client tells of silence only if no peer has a reason to be silent", async () => {
  const network = new MemoryNetwork();
  const clock = new TestClock();
  const listener = await network.listen(address);
  const say = (connection: Connection, line: string) =>
    connection.write(new TextEncoder().encode(`${line}\n`));
  const connections: Connection[] = [];
  const serve = async (connection: Connection) => {
    connections.push(connection);
    await say(connection, `hello {"box":"${address}"}`);
    while (await connection.read() !== undefined);
  };
  const serving = (async () => {
    const all: Promise<void>[] = [];
    for (let next = await listener.accept(); next; next = await listener.accept()) {
      all.push(serve(next));
    }
    await Promise.all(all);
  })();
  const told: string[] = [];
  const call = (name: string, receive = () => {}) => {
    const host = new ClientHost({
      definition: caller,
      attrs: {},
      peers: { callee: address },
      peerType: "callee",
      transport: network,
      clock,
      receive,
      broken: (why) => assertEquals(why, ""),
      silent: (why) => told.push(`${name}: ${why}`),
    });
    host.tell({ type: "call" });
    return host;
  };
  const answered = Promise.withResolvers<void>();
  const known = call("known", answered.resolve);
  await clock.advanceUntil("a link", () => connections.length === 1);
  const [connection] = connections;
  if (connection !== undefined) await say(connection, `mail callee ${known.id} {"type":"answer"}`);
  await answered.promise;
  known.tell({ type: "call" });
  // The second one starts its timer later, so the first would have told earlier.
  const unknown = call("unknown");
  await clock.advanceUntil("word of the silence", () => told.length > 0);
  const why =
    `${address} is up, but "callee" does not answer there: it waits for the other boxes, or has another id in the grid`;
  assertEquals([told, clock.now()], [[`unknown: ${why}`], 1000]);
  await Promise.all([known.close(), unknown.close()]);
  listener.close();
  await serving;
});
