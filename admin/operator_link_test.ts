import { assertEquals } from "@std/assert";
import { TestClock } from "../tests/rigs/clock.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import { greet } from "./operator_link.ts";

const address = "127.0.0.1:5000";

/**
 * Greets a box that closes its first connections, each after the command has stalled for one of `stallsMs`. Returns the
 * box's name or the kind of failure, and the number of connections.
 */
async function greetAfter(stallsMs: number[]) {
  const [transport, clock] = [new MemoryNetwork(), new TestClock()];
  const listener = await transport.listen(address);
  let connections = 0;
  const serving = (async () => {
    for (let next = await listener.accept(); next; next = await listener.accept()) {
      await next.read();
      const ms = stallsMs[connections++];
      if (ms === undefined) {
        await next.write(new TextEncoder().encode(`hello {"box":"${address}"}\n`));
        continue;
      }
      clock.stall(ms);
      next.close();
    }
  })();
  const outcome = await clock.run(
    greet(60_000, { transport, address, clock }).then(({ box }) => box, ({ kind }) => kind),
  );
  listener.close();
  await serving;
  return [outcome, connections];
}

Deno.test("OperatorLink dials again if the box has closed the connection for a late hello", async () => {
  assertEquals(await greetAfter([1000, 1500]), [address, 3]);
});

Deno.test("OperatorLink fails if the box closes the connection sooner, or for the third time", async () => {
  assertEquals(await greetAfter([900]), ["lost", 1]);
  assertEquals(await greetAfter([1000, 1000, 1000]), ["lost", 3]);
});
