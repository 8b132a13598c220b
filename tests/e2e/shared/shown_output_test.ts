import { assert, assertFalse } from "@std/assert";
import { fc } from "../../rigs/fast_check.ts";
import { z } from "zod";
import { tableOfBoxes } from "../../../cli/operate/box_columns.ts";
import { formatCount } from "../../../core/text/wording.ts";
import { defineAgent } from "../../../mod.ts";
import { rig } from "../../../sim/mod.ts";
import { testSeed } from "../../rigs/seed.ts";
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

/** Checks that the lines for any two values count as the same. */
function assertMasked<T>(values: fc.Arbitrary<T>, lineOf: (value: T) => string): void {
  const property = fc.property(values, values, (a, b) => isShown(lineOf(a), lineOf(b)));
  fc.assert(property, { seed: testSeed, numRuns: 3000 });
}

/** A whole number of up to so many bits, with each length equally likely. */
const numberOf = (bits: number): fc.Arbitrary<number> =>
  fc.noBias(
    fc.integer({ min: 0, max: bits }).chain((n) => fc.integer({ min: 0, max: 2 ** n - 1 })),
  );

const workLine = (id: string): string =>
  `0k3j2h1:${id}  activity charge  a2   waiting  2   closed\n`;

Deno.test("isShown() accepts the id of each activity that an agent begins", () => {
  const agent = rig(defineAgent({
    type: "orders",
    protocol: { place: z.object({}), placed: z.object({ id: z.string() }) },
    requests: { place: "placed" },
    durable: z.object({}),
    activities: { charge: { input: z.null(), output: z.null() } },
    on: { place: (_, __, ctx) => ctx.answer({ type: "placed", id: ctx.run("charge", null) }) },
    onResult: { charge() {} },
  }));
  // The middle part counts, so these ids have each pair of last digits there.
  for (let count = 0; count < 36 ** 2; count++) {
    const id = agent.request("web", { type: "place" }).answer.id;
    assert(isShown(workLine(id), workLine("h27d01-hpq6hnvix4-3fg0i78irk")), id);
  }
});

Deno.test("isShown() accepts any id of work, even if a part looks like a duration or a hash", () => {
  const part = (bits: number) =>
    fc.oneof(
      numberOf(bits).map((number) => number.toString(36)),
      fc.constantFrom("3s", "12ms", "ed603305"),
    );
  assertMasked(fc.tuple(part(32), part(53), part(50)), (parts) => workLine(parts.join("-")));
  assertFalse(isShown(workLine("a-b-3s"), workLine("a-b-3s").replace("a2", "a3")));
});

Deno.test("isShown() accepts any counts, even if they look like a hash", () => {
  const counts = fc.tuple(numberOf(32), numberOf(32));
  assertMasked(counts, ([runs, total]) => `  fault.crash  ${runs}  ${total}\n`);
  assertMasked(counts, ([runs]) => `The rehearsal has passed ${runs} runs with faults.\n`);
  assertMasked(
    counts,
    ([events, ms]) =>
      `50 seeds in ${(ms / 1000).toFixed(1)} s: ${formatCount(events)} events, ` +
      `${formatCount(ms)} a second; ${(ms / 3_600_000).toFixed(2)} virtual hours\n`,
  );
});

Deno.test("isShown() accepts any figures in the row of a box, also before they are measured", () => {
  const ms = fc.option(numberOf(20).map((tenths) => tenths / 10));
  const figures = fc.record({
    upMs: numberOf(32),
    agents: numberOf(8),
    queued: numberOf(30),
    held: numberOf(30),
    journalBytes: numberOf(40),
    storeBytes: numberOf(40),
    freeBytes: numberOf(53),
    syncMs: ms,
    links: fc.array(fc.record({ up: fc.boolean(), roundTripMs: ms }), { maxLength: 3 }),
  });
  assertMasked(figures, (status) => {
    const [, row] = tableOfBoxes([{ box: "127.0.0.1:5101", version: "0.6.0", ...status } as never]);
    return `${row.join("  ")}\n`;
  });
});

Deno.test("isShown() takes no end of a word for a duration", () => {
  assertFalse(isShown("k8s\n", "k9s\n"));
});
