// The lease of Gobby's servers while its boxes change.

import { assertEquals } from "@std/assert";
import { type Fields, Setting } from "../../../tests/gobby/server_rig.ts";

const servers = ["s1", "s2", "s3", "s4", "s5"];

/** Lets these servers agree to all that s1 asks of them. Returns whether it then begins its term. */
function isElectedBy(setting: Setting, voters: readonly string[]): boolean {
  for (
    const [asked, answer] of [
      ["prepareRequest", { type: "prepareResponse", answer: { kind: "open" } }],
      ["proposeRequest", { type: "proposeResponse", accepted: true, number: 0 }],
    ] as const
  ) {
    const { ballot }: Fields = setting.sent().findLast(({ message }) =>
      message.type === asked
    )?.message ??
      {};
    if (ballot === undefined) return false;
    for (const voter of voters) setting.from(voter, { ...answer, ballot });
  }
  return setting.asked !== undefined;
}

Deno.test("a server needs a majority of each electorate", () => {
  const electorates = [["s1", "s2", "s3"], ["s1", "s4", "s5"]];
  const elected = [["s2", "s3"], ["s4", "s5"], ["s3", "s4"]]
    .map((voters) => isElectedBy(new Setting(servers, { electorates }), voters));
  assertEquals(elected, [false, false, true]);
});

Deno.test("a server that leaves still votes, but asks for no lease", () => {
  const setting = new Setting(servers, { electorates: [["s1", "s2", "s3"], ["s4", "s5"]] });
  assertEquals(setting.types(), []);
  const ballot = { number: 1, node: "s4", life: 1 };
  setting.from("s4", { type: "prepareRequest", ballot, leaseMs: 1000 });
  assertEquals(setting.types(), ["prepareResponse"]);
});

Deno.test("a server answers none of an earlier era", () => {
  const setting = new Setting(servers, { era: 7, electorates: [["s2"]] });
  const ballot = { number: 1, node: "s2", life: 1 };
  for (const type of ["prepareRequest", "proposeRequest"]) {
    const answers = [{}, { era: 6 }, { era: 7 }, { era: 8 }]
      .map((era) => setting.from("s2", { type, ballot, leaseMs: 1000, ...era }).types().length);
    assertEquals(answers, [0, 0, 1, 1]);
  }
});
