import { assert, assertFalse } from "@std/assert";
import { isShown } from "./shown_output.ts";

const status = `BOX             VERSION  UP  AGENTS  JOURNAL  LINKS  PING
127.0.0.1:5101  0.5.0    3s  4       566 kB   3/3    4.4 ms

meter  127.0.0.1:5101  leads, entities 5000, 3 of 3 replicas up to date
the grid has version 1 (ed603305), from grid.json
`;

Deno.test("isShown() accepts other times, sizes, hashes, leaders and widths of columns", () => {
  const printed = status.replace("3s ", "1m 12s ").replace("566 kB", "1.2 MB")
    .replace("ed603305", "12345678").replace("5101  leads", "5103  leads").replace("UP", "UP   ");
  assert(isShown(printed, status));
});

Deno.test("isShown() refuses a page with any one wrong word", () => {
  for (const { 0: word, index } of status.matchAll(/\b[a-z]+\b/gi)) {
    const wrong = `${status.slice(0, index)}other${status.slice(index + word.length)}`;
    assertFalse(isShown(status, wrong), word);
  }
});

Deno.test("isShown() refuses a wrong number that does not vary", () => {
  for (const [right, wrong] of [["5000", "4999"], ["3 of", "2 of"], ["version 1", "version 2"]]) {
    assertFalse(isShown(status, status.replace(right, wrong)), wrong);
  }
  assertFalse(isShown("1 wrong of 25\n", "0 wrong of 25\n"));
  assertFalse(isShown("(seed 1, at 1071.500 ms)\n", "(seed 1, at 1185.131 ms)\n"));
});

Deno.test("isShown() takes ... for omitted lines only on a line of its own", () => {
  assert(isShown("a\nb\nc\n", "...\na\n...\nc\n"));
  assertFalse(isShown("a\nb\nc\n", "a\nc\n"));
  assertFalse(isShown("a b\n", "a ...\n"));
});
