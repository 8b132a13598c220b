import { assert, assertEquals } from "@std/assert";
import { slow } from "../../../../tests/rigs/slow.ts";
import { accountOf, Accounts } from "../../../../tests/rigs/stored.ts";
import { metaKey } from "../../store/meta.ts";

slow.test("a store of release 0.7.0 indexes its texts again once, and answers meanwhile", () => {
  const size = 2000;
  const agent = new Accounts(accountOf({ search: ({ notes }) => notes }), { builtAtOnce: 64 });
  const keys = Array.from({ length: size }, (_, at) => `${1e5 + at}`);
  for (const key of keys) agent.act(key, "note:O'Brien №7 کتاب ケース");
  agent.checkpoint();
  const { store } = agent.data;
  store.commit([
    ["meta", metaKey, store.get("meta", metaKey).replace(/,"wordsVersion":\d+/, "")],
    ...keys.map((key) => ["indexed", `words ${key}`, " o brien no7 کتاب ~ケース "]),
  ]);
  const countOf = (search: string) => {
    for (let count = 0, resume;;) {
      const result = agent.inspect("count", { search, resume });
      assert(result.count >= 0, result.why);
      count += result.count;
      if (!(resume = result.resume)) return count;
    }
  };
  const found = [];
  agent.restart();
  while (agent.data.index.isBuilding) {
    assertEquals(["o'brien", "№7", "کتاب", "ケー", "🎉"].map(countOf), [size, size, size, size, 0]);
    assertEquals(agent.data.index.waiting, []);
    found.push(countOf("obrien"));
    agent.advance(5);
    if (found.length !== 3) continue;
    agent.checkpoint();
    agent.restart();
  }
  assert(found.length > 4 && found[0] < size, `${found}`);
  assertEquals(found, found.toSorted((a, b) => a - b), "a restart resumes the build");
  assertEquals(["obrien", "7", "كتاب", "けー"].map(countOf), [size, size, size, size]);
  agent.checkpoint();
  agent.restart();
  assertEquals([agent.data.index.isBuilding, agent.data.index.hasOldWords], [false, false]);
});
