import { assertEquals } from "@std/assert";
import { delaysIn } from "./run.ts";

const running = (box: string, more: object) => (
  { box, status: { awaits: ["its data"], links: [], statuses: [], ...more } }
);

Deno.test("delaysIn() names each trouble once, and nothing of a box that only copies", () => {
  const answers = [
    running("a", {}),
    { box: "b", fault: "it does not answer" },
    running("c", { links: [{ peer: "a", up: false }, { peer: "b", up: false }] }),
    running("d", { objections: ["has lost a row"] }),
    running("e", { statuses: [{ life: "failed" }], awaits: ["a restart"] }),
    running("f", { disk: "stalled", awaits: ["its disk"] }),
  ];
  assertEquals(delaysIn(answers), [
    "b is down: it does not answer",
    "c has no link to a",
    "d has lost a row",
    "e waits for a restart",
    "f waits for its disk",
  ]);
});
