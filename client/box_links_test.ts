import { assertEquals } from "@std/assert";
import { agentId } from "../core/id.ts";
import { movedType, type Moves } from "../core/messages/moves.ts";
import { TestClock } from "../tests/rigs/clock.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import { BoxLinks } from "./box_links.ts";

const [a, b] = ["127.0.0.1:1", "127.0.0.1:2"];

/** What a box says if the agent is on `home` after a change with this number. */
function movesTo(home: string, number: number, more: Partial<Moves> = {}): Moves {
  const places = [{ agent: "bank", box: home, address: home }];
  return { number, stage: 0, isHere: true, places, ...more };
}

/** A client that was given only `a`, and has followed its agent to `b`. */
async function afterMove() {
  const transport = new MemoryNetwork();
  const clock = new TestClock();
  const followed: Moves[] = [];
  const links = new BoxLinks({
    addresses: [a],
    transport,
    clock,
    client: agentId("c"),
    hello: {},
    wanted: "bank",
    receive() {},
    up() {},
    down() {},
    moved: (moves) => followed.push(moves),
  });
  async function start(box: string, moves?: Moves) {
    const listener = await transport.listen(box);
    const link = links.all.findLast((each) => each.address === box);
    const accepted = listener.accept().finally(() => listener.close());
    async function say(line: string) {
      const before = link?.welcome;
      void accepted.then((each) => each?.write(new TextEncoder().encode(`${line}\n`)));
      await clock.advanceUntil(line, () => link?.welcome !== before);
    }
    await say(`hello ${JSON.stringify({ box, moves })}`);
    return {
      tell: (moves: Moves) => say(`mail ${box} c ${JSON.stringify({ type: movedType, moves })}`),
      async stop() {
        (await accepted)?.close();
        await clock.advanceUntil("the link is down", () => link?.welcome === undefined);
      },
    };
  }
  await (await start(a, movesTo(b, 2, { isHere: false }))).stop();
  return {
    start,
    links,
    followed,
    home: await start(b, movesTo(b, 2)),
    usable: () => links.usableFrom(0).map((place) => links.all[place].address),
    [Symbol.asyncDispose]: () => links.close(),
  };
}

Deno.test("BoxLinks turns to a restored grid once the present one is gone, and follows its changes", async () => {
  await using client = await afterMove();
  const restored = await client.start(a, movesTo(a, 0, { restored: "first" }));
  assertEquals(client.usable(), [b]);
  await client.home.stop();
  assertEquals([client.usable(), client.links.problems], [[a], []]);
  await restored.tell(movesTo(b, 1, { restored: "first", isHere: false }));
  await restored.stop();
  await client.start(a, movesTo(a, 0, { restored: "second" }));
  assertEquals(client.usable(), [a]);
  assertEquals(client.followed.map(({ number }) => number), [2, 0, 1, 0]);
});

Deno.test("BoxLinks does not use a former box that comes back empty, stale, or in another grid", async () => {
  await using client = await afterMove();
  await client.home.stop();
  for (const moves of [undefined, movesTo(a, 1), movesTo(a, 3)]) {
    const former = await client.start(a, moves);
    assertEquals(client.usable(), []);
    await former.stop();
  }
});

Deno.test("BoxLinks uses a former box again when a change names it", async () => {
  await using client = await afterMove();
  await client.start(a, movesTo(a, 3));
  await client.home.tell(movesTo(a, 3, { isHere: false }));
  assertEquals([client.usable(), client.links.problems], [[a], []]);
});
