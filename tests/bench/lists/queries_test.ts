import { assertRejects } from "@std/assert";
import { checkQuickly, checkWhole } from "./queries.ts";

const queryOf = (expected) => ({ title: "a query", expected, run: (answer) => answer });
const [first, second] = [{ key: "a", at: 1 }, { key: "b", at: 2 }];

Deno.test("both checks of a query catch a wrong count, a missing value and a wrong order", async () => {
  const mistakes = [
    [3, 4],
    [{ open: 1, solved: 2 }, { solved: 2 }],
    [[first, second], [second, first]],
  ];
  for (const check of [checkWhole, checkQuickly]) {
    for (const [right, wrong] of mistakes) {
      await check(queryOf(right), structuredClone(right));
      await assertRejects(() => check(queryOf(right), wrong), Error, "Wrong answer for a query");
    }
  }
});

Deno.test("checkWhole() catches wrong contents in a page", async () => {
  await assertRejects(() => checkWhole(queryOf([first]), [{ ...first, at: 9 }]), Error, '"at":9');
});
