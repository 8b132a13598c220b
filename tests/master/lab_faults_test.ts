// Ovid's own servers of the labs survive what a busy machine does to them: pauses, and links that
// drop and lose messages.

import { assertEquals } from "@std/assert";
import { labServer } from "../../cli/grade/lab_servers.ts";
import { World } from "../../sim/world/world.ts";

/** Starts the servers that `ovid lab` would run with these arguments. */
function start(commands: readonly string[], seed = 1n) {
  const servers = commands.map((command) => labServer(command.split(" "), 20_000));
  const [{ grid, definitions }] = servers;
  const world = new World({ grid, definitions, seed });
  const printed: string[] = [];
  world.observe((event) => {
    if (event.kind === "output") printed.push(Object(event.output.output.output).text ?? "");
  });
  for (const { box, agent, args } of servers) {
    world.start(box);
    world.line(agent, args);
  }
  world.runFor(3000);
  return {
    world,
    boxes: servers.map(({ box }) => box),
    /** What follows the first word, in the lines of all servers that begin with it. */
    said: (word: string) =>
      printed.filter((line) => line.startsWith(word)).map((line) => line.slice(word.length + 1)),
    command(agent: string, line: string) {
      world.line(agent, line);
      world.runFor(3000);
    },
  };
}

const three = (lab: string) => [0, 1, 2].map((id) => `${lab} ${id} 3`);

Deno.test("three_phase_commit: the master learns that a second coordinator has resigned", () => {
  const { world, boxes: [a, b, c], said, command } = start(three("commit"));
  world.cut(a, b);
  world.cut(a, c);
  world.runFor(3000);
  assertEquals(said("coordinator").at(-1), "1");
  // Server 1 resigns before server 0 has heard of it.
  world.drop(b, a, "beat", 1000);
  world.heal();
  world.runFor(3000);
  command(said("coordinator").at(-1) ?? "", "add jazz u1");
  assertEquals([said("ack"), said("coordinator").at(-1)], [["commit"], "0"]);
});

Deno.test("three_phase_commit: no change is lost while the coordinator is paused", () => {
  for (let seed = 1n; seed <= 10n; seed++) {
    const { world, boxes: [a], said, command } = start(three("commit"), seed);
    world.pause(a);
    command("0", "add jazz u1");
    command("1", "add rock u2");
    world.resume(a);
    world.runFor(3000);
    for (const id of "012") for (const song of ["jazz", "rock"]) command(id, `get ${song}`);
    assertEquals(said("ack"), ["commit", "commit"], `seed ${seed}`);
    assertEquals(said("resp").join(), "u1,u2,u1,u2,u1,u2", `seed ${seed}`);
  }
});

Deno.test("three_phase_commit: a lost vote is cast again, and a no stays a no", () => {
  const { world, boxes: [a, b], said, command } = start(three("commit"));
  for (const vote of ["YES", "NO"]) {
    command("1", `vote ${vote}`);
    world.drop(b, a, "vote");
    command("0", "add jazz u1");
  }
  assertEquals(said("ack"), ["commit", "abort"]);
});

Deno.test("three_phase_commit: a late vote does not save a coordinator that must crash", () => {
  const { world, boxes: [, , c], said, command } = start(three("commit"));
  command("0", "crashPartialCommit");
  world.pause(c);
  command("0", "add jazz u1");
  assertEquals(said("coordinator"), ["0", "1"]);
});

Deno.test("paxos_chat: a server learns a last decision that was lost", () => {
  const { world, boxes: [a, b], said, command } = start(three("chat"));
  world.drop(a, b, "decision");
  command("0", "msg 1 hello");
  command("1", "get chatLog");
  assertEquals(said("chatLog"), ["hello"]);
});

Deno.test("chain: a head that was paused does not take itself for the tail", () => {
  const { world, boxes: [tail, head], said, command } = start(["chain 0", "chain 1"]);
  world.pause(head);
  world.pause(tail);
  command("1", "add jazz u1");
  world.resume(head);
  world.runFor(200);
  assertEquals(said("ack"), []);
  world.resume(tail);
  world.runFor(3000);
  assertEquals(said("ack"), ["commit"]);
});

Deno.test("cops: a put is retried and written once, also after a restart of the client", () => {
  const lab = start(["cops server 0 2 1", "cops client 60000 0 1"]);
  const { world, boxes: [server, client], said, command } = lab;
  for (const count of [1, 2]) {
    world.drop(client, server, "put");
    world.drop(server, client, "putDone");
    command("60000", `put a b ${count}`);
    assertEquals([said("putResult").length, said("route").length], [count, count]);
    world.restart(client);
    world.runFor(1000);
  }
});

Deno.test("bayou: a change is written once, and spreads although messages are lost", () => {
  const lab = start(["bayou server 0", "bayou server 1", "bayou client 2"]);
  const { world, boxes: [a, b, client], said, command } = lab;
  world.drop(a, b, "connect");
  command("0", "createConn 1");
  world.drop(client, a, "change");
  world.drop(a, client, "changed");
  world.drop(a, b, "writes");
  command("client2", "add jazz u1 0");
  command("1", "printLog");
  assertEquals(said("log"), ["CREATE:(1):TRUE,PUT:(jazz,u1):TRUE"]);
});
