import { assertEquals } from "@std/assert";
import { NetworkRecorder } from "./picture.ts";

const message = (atUs: number, length: number) => ({
  kind: "mail",
  envelope: { from: "n0", to: "n1", message: { type: "gossip", all: "x".repeat(length) } },
  sentAtUs: 0,
  atUs,
  fate: "delivered",
});

Deno.test("NetworkRecorder keeps the first events up to a total length, however long each is", () => {
  const recording = new NetworkRecorder(10_000);
  for (const [atUs, length] of [4000, 4000, 4000, 1, 1].entries()) {
    recording.add(message(atUs, length));
  }
  assertEquals(recording.events.map(({ atUs }) => atUs), [0, 1]);
});
