import { assert, assertEquals, assertNotEquals, assertThrows } from "@std/assert";
import { TestClock } from "../tests/rigs/clock.ts";
import { dialMaster } from "./conversation.ts";
import { thisMachine } from "./platform.ts";
import { PortBlock } from "./port_block.ts";

/**
 * Starts nothing: the command of a server is the ports that it would have, its master port first.
 */
const launcherOf = (links) => ({
  linkPorts: () => links,
  launch: ({ masterPort, portOffset }) => [masterPort, ...links.map((port) => port + portOffset)],
});

const start = (move, masterPort) => move.launcher.launch({ masterPort, portOffset: 0 });
const range = (first, count) => Array.from({ length: count }, (_, index) => first + index);

Deno.test("PortBlock: the same script has other ports in each block, and keeps them at a restart", () => {
  using one = PortBlock.claim();
  using other = PortBlock.claim();
  const ports = [one, other].flatMap((block) => {
    const move = block.move(launcherOf(range(3000, 50)));
    const servers = range(10_000, 49).map((port) => start(move, port));
    assertEquals(start(move, 10_003), servers[3]);
    assert(!move.refused.aborted);
    return servers.flat();
  });
  assertEquals(new Set(ports).size, 2 * (49 + 50));
});

Deno.test("PortBlock: the master reaches a server by the port of the script", async () => {
  using block = PortBlock.claim();
  const dial = (port) => dialMaster(port, undefined, new TestClock());
  const move = block.move(launcherOf([3000]), { ...thisMachine, dial });
  const [port] = start(move, 10_000);
  using listener = Deno.listen({ hostname: "127.0.0.1", port });
  const dialled = await move.platform.dial(10_000);
  dialled.close();
  assertEquals(dialled.remote, `127.0.0.1:${listener.addr.port}`);
  const free = move.platform.freePort();
  assertNotEquals(free, port);
  assertEquals(start(move, free)[0], free);
});

Deno.test("PortBlock.claim() passes over a block in which another program listens", () => {
  const first = PortBlock.claim();
  const [port] = start(first.move(launcherOf([3000])), 10_000);
  using _program = Deno.listen({ hostname: "127.0.0.1", port });
  first[Symbol.dispose]();
  using second = PortBlock.claim();
  assertNotEquals(start(second.move(launcherOf([3000])), 10_000)[0], port);
});

Deno.test("PortBlock: refuses servers that do not fit, or that the move would change", () => {
  using block = PortBlock.claim();
  const cases = {
    "unknown links": [undefined, [10_000]],
    "too many links": [range(3000, 51), [10_000]],
    "links far apart": [[5000, 6000], [10_000]],
    "links above the block": [[65_535], [10_000]],
    "too many servers": [[3000], range(10_000, 50)],
    "a master port that is also a link": [[10_001], [10_000, 10_001]],
  };
  for (const [name, [links, masters]] of Object.entries(cases)) {
    const move = block.move(launcherOf(links));
    for (const port of masters.slice(0, -1)) start(move, port);
    assertThrows(() => start(move, masters.at(-1)), Error, "Cannot move", name);
    assert(move.refused.aborted, name);
  }
});
