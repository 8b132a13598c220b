import { assertEquals } from "@std/assert";
import { seededRandom } from "../../core/random.ts";
import type { MaelstromMessage } from "./message.ts";
import { NodeNetwork, type NodeNetworkOptions, type ParticipantKind } from "./network.ts";

const places: readonly (readonly [string, ParticipantKind])[] = [
  ["n0", "node"],
  ["n1", "node"],
  ["n2", "node"],
  ["c1", "client"],
  ["lin-kv", "service"],
];

/** A network, and who has received what on it, as `n0>n1`. */
function makeNetwork(options: Partial<NodeNetworkOptions> = {}) {
  const received: string[] = [];
  const latency = { meanMs: 0, distribution: "constant" } as const;
  const network = new NodeNetwork({ random: seededRandom(1n), latency, loss: 0, ...options });
  let waiting: (() => void) | undefined;
  for (const [id, role] of places) {
    network.join(id, role, ({ src, dest }: MaelstromMessage) => {
      received.push(`${src}>${dest}`);
      waiting?.();
    });
  }
  const send = (src: string, dest: string) => network.send({ src, dest, body: {} });
  const next = () => new Promise<void>((resolve) => waiting = resolve);
  return { network, received, send, next };
}

Deno.test("NodeNetwork: a partition stops what nodes of different sides say, and nothing else", () => {
  const { network, received, send } = makeNetwork();
  network.divide([["n0", "n1"], ["n0", "n2"]]);
  for (const [from] of places) for (const [to] of places) if (from !== to) send(from, to);
  const cut = ["n0>n1", "n0>n2", "n1>n0", "n2>n0"];
  assertEquals(received.length, places.length * (places.length - 1) - cut.length);
  assertEquals(received.filter((each) => cut.includes(each)), []);
  assertEquals(network.lost, cut.length);
  network.heal();
  send("n0", "n1");
  assertEquals(received.at(-1), "n0>n1");
});

Deno.test("NodeNetwork: a partition stops messages that are on their way", async () => {
  const { network, received, send, next } = makeNetwork({
    latency: { meanMs: 20, distribution: "constant" },
  });
  using _network = network;
  send("n0", "n1");
  send("n1", "n2");
  assertEquals(received, []);
  network.divide([["n0", "n1"], ["n0", "n2"]]);
  await next();
  assertEquals(received, ["n1>n2"]);
  assertEquals(network.lost, 1);
});

Deno.test("NodeNetwork: only messages between nodes are lost by chance, and those of services count too", () => {
  const { network, received, send } = makeNetwork({ loss: 1 });
  send("n0", "n1");
  send("n0", "lin-kv");
  send("lin-kv", "n0");
  send("c1", "n0");
  send("n0", "c1");
  assertEquals(received, ["n0>lin-kv", "lin-kv>n0", "c1>n0", "n0>c1"]);
  assertEquals([network.sent, network.lost], [3, 1]);
});

Deno.test("NodeNetwork: a killed node gets nothing until it is restarted", () => {
  const seen: string[] = [];
  const { network, received, send } = makeNetwork({
    onSend: ({ src }) => seen.push(`send ${src}`),
    onReceive: ({ src }) => seen.push(`recv ${src}`),
  });
  network.note("n1", "killed");
  send("n0", "n1");
  send("lin-kv", "n1");
  network.note("n1", "restarted");
  send("n2", "n1");
  assertEquals([received, network.lost], [["n2>n1"], 1]);
  assertEquals(seen, ["send n0", "send lin-kv", "send n2", "recv n2"]);
});
