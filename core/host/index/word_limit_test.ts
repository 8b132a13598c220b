import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { slow } from "../../../tests/rigs/slow.ts";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { pick, randomInteger, seededRandom } from "../../random.ts";
import { isLongText, WordLimit } from "./word_limit.ts";

const idsOf = (count: number, from = 0) =>
  Array.from({ length: count }, (_, at) => `w${from + at}`).join(" ");

const require = (text, before = "") => new WordLimit().require(text, {}, () => before);

Deno.test("a text has at most 100,000 different words, however often each occurs", () => {
  const most = idsOf(100_000);
  require([most, most.toUpperCase()]);
  assertThrows(() => require([most, "more"]), RangeError, "more than 100000 different words");
  assertEquals([idsOf(1000), most, [null, most]].map(isLongText), [false, true, true]);
});

slow.test("the pairs of a run without spaces count as words, and normalization counts as length", () => {
  const random = seededRandom(1n);
  const runOf = (letters: number) =>
    Array.from(
      { length: 120_000 },
      () => String.fromCharCode(0x4e00 + randomInteger(random, 1, letters)),
    )
      .join("");
  require(runOf(100));
  assertThrows(() => require(runOf(5000)), RangeError, "different words");
  for (const text of ["ﷺ".repeat(8_000_000), "ﷺ ".repeat(500_000), "ﬃ".repeat(3_000_000)]) {
    assertThrows(() => require(text), RangeError, "8000000 characters once it is normalized");
  }
});

slow.test("counting only what a step adds gives the verdict of counting all", () => {
  const random = seededRandom(2n);
  const [limit, state] = [new WordLimit(), {}];
  let strings = [idsOf(99_600)];
  const verdicts = new Set();
  for (let step = 0; step < 12; step++) {
    const more = idsOf(randomInteger(random, 1, 600), randomInteger(random, 98_000, 110_000));
    const next = pick(random, [
      [...strings, more],
      [more, ...strings],
      strings.with(-1, strings.at(-1) + more),
      strings.filter((each) => each.length > 50_000 || random() < 0.5),
    ]);
    const fits = new Set(next.join(" ").split(" ")).size <= 100_000;
    const act = () => limit.require(next, state, () => strings);
    if (fits) [, strings] = [act(), next];
    else assertThrows(act, RangeError);
    verdicts.add(fits);
  }
  assertEquals(verdicts.size, 2);
});

const searching = () => accountOf({ search: ({ notes }) => notes });
const countOf = (agent, search: string) => agent.inspect("count", { search }).count;

slow.test("a step that exceeds the limit fails, and has no effect", () => {
  const agent = new Accounts(searching());
  agent.act("a", `note:${idsOf(60_000)}`);
  const [refusal] = agent.act("a", "note:first", `note:${idsOf(60_000, 60_000)}`);
  assertMatch(refusal.why, /search\(\): it has more than 100000 different words. Return only/);
  assertEquals(["w59999", "first", "w60000"].map((word) => countOf(agent, word)), [1, 0, 0]);
});

for (const isFlushed of [true, false]) {
  slow.test(`an entity that is beyond the limit in its ${isFlushed ? "row" : "journal"} is found, and may change but not grow`, () => {
    const agent = new Accounts(accountOf());
    agent.act("a", `note:${idsOf(110_000)}`);
    if (isFlushed) agent.checkpoint();
    agent.restart(searching());
    assertEquals(countOf(agent, "w0 w109999"), 1);
    assert(agent.act("a", "note:w7", "note:w8")[0].notes.length === 3);
    assertMatch(agent.act("a", "note:w9", "note:new")[0].why, /different words/);
    agent.checkpoint();
    assertEquals([countOf(agent, "w109999"), countOf(agent, "new")], [1, 0]);
  });
}
