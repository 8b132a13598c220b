import { assertEquals } from "@std/assert";
import { answerOf, running } from "../../tests/rigs/status.ts";
import { delaysIn } from "./run.ts";

const awaiting = (text: string) => [{ kind: "awaits" as const, words: [text] }];
const lost = (peer: string) => ({ peer, up: false, roundTripMs: null, queuedCharacters: 0 });

Deno.test("delaysIn() names each trouble once, and nothing of a box that only copies", () => {
  const findings = awaiting("its data");
  const answers = [
    answerOf("a", { findings }),
    { box: "b", fault: "it does not answer" },
    answerOf("c", { findings, links: [lost("a"), lost("b")] }),
    answerOf("d", { findings: [...findings, { kind: "objection", words: ["has lost a row"] }] }),
    answerOf("e", {
      agents: [{ ...running("it", {}), life: "failed" }],
      findings: awaiting("a restart"),
    }),
    answerOf("f", { disk: "stalled", findings: awaiting("its disk") }),
  ];
  assertEquals(delaysIn(answers), [
    "b is down: it does not answer",
    "c has no link to a",
    "d has lost a row",
    "e waits for a restart",
    "f waits for its disk",
  ]);
});
