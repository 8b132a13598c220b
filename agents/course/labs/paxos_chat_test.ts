// The Paxos chat under crashes at random moments: no script can try enough of them.

import { assert, assertEquals } from "@std/assert";
import { plainGrid } from "../../../sim/world/plain_grid.ts";
import { World } from "../../../sim/world/world.ts";
import { paxosChat } from "./paxos_chat.ts";
import { verySlow } from "../../../tests/rigs/slow.ts";

const servers = ["0", "1", "2"];

/** The chat logs of all servers after 20 messages and some crashes, and the messages that were acknowledged. */
function chat(seed: bigint): { logs: string[]; acknowledged: Set<string> } {
  const agents = servers.map((
    id,
  ) => [id, { type: "paxos_chat", box: id, routes: { all: servers } }]);
  const world = new World({
    grid: plainGrid(Object.fromEntries(agents)),
    definitions: [paxosChat],
    seed,
  });
  world.start();
  const pick = () => servers[Math.floor(world.random() * servers.length)] ?? "0";
  for (let message = 0; message < 20; message++) {
    world.at(100 + world.random() * 3000, () => world.line(pick(), `msg ${message} m${message}`));
  }
  for (let crash = 0; crash < 6; crash++) {
    world.at(100 + world.random() * 3000, () => {
      const server = pick();
      if (!world.isUp(server)) return;
      world.crash(server);
      world.at(world.now + world.random() * 300, () => world.start(server));
    });
  }
  world.runFor(6000);
  // A server learns of a decision whose leader crashed at the next message.
  for (const server of servers) {
    world.line(server, `msg last${server} last${server}`);
    world.runFor(2000);
  }
  for (const server of servers) world.line(server, "get chatLog");
  world.runFor(10);
  const lines = servers.flatMap((server) => world.printed(server));
  return {
    logs: lines.filter((line) => line.startsWith("chatLog ")),
    acknowledged: new Set(lines.flatMap((line) => /^ack (\d+) /.exec(line)?.[1] ?? [])),
  };
}

verySlow.test("paxos_chat: all logs are equal after crashes, and have every acknowledged message once", () => {
  let acknowledgedAtAll = 0;
  for (let seed = 1n; seed <= 100n; seed++) {
    const { logs, acknowledged } = chat(seed);
    const [log = "", ...others] = logs;
    assertEquals(others, [log, log], `seed ${seed}`);
    const words = log.slice("chatLog ".length).split(",");
    assertEquals(new Set(words).size, words.length, `seed ${seed}`);
    for (const message of acknowledged) {
      assert(words.includes(`m${message}`), `seed ${seed}: ${log}`);
    }
    acknowledgedAtAll += acknowledged.size;
  }
  assert(acknowledgedAtAll > 1000, `${acknowledgedAtAll}`);
});
