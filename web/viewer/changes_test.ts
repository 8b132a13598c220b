import { assertEquals } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import type { Json } from "../../core/data/data.ts";
import { followState, type PathChange } from "./changes.ts";
import { applyChange, briefly } from "./replay.ts";

Deno.test("followState() and applyChange(): the changes lead from each state to the next", () => {
  const { value: state } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 4 },
      fc.constantFrom<unknown>(null, true, 1, 2, "a", "b"),
      fc.array(tie("value"), { maxLength: 4 }),
      fc.dictionary(fc.constantFrom("x", "y", "length"), tie("value")),
      fc.array(fc.tuple(fc.constantFrom("k", "__proto__"), tie("value"))).map((entries) =>
        new Map(entries)
      ),
    ),
  }));
  fc.assert(fc.property(fc.array(state, { minLength: 2, maxLength: 5 }), (states) => {
    let followed: Json | undefined;
    let replayed: ReturnType<typeof applyChange> = null;
    for (const next of states) {
      const changes: PathChange[] = [];
      followed = followState(followed, next, changes);
      for (const change of changes) replayed = applyChange(replayed, change);
      assertEquals(replayed, followed);
    }
  }));
});

Deno.test("followState() and applyChange() tell keys of a state from inherited properties", () => {
  const wanted = [
    '{"a":1}',
    '{"constructor":"ann"}',
    '{"constructor":"bob","__proto__":{"votes":1}}',
    '{"constructor":"bob","__proto__":{"votes":2}}',
    '{"a":1}',
  ];
  // The page runs in browsers, where objects inherit this property. Deno has removed it.
  Object.defineProperty(Object.prototype, "__proto__", {
    configurable: true,
    get(this: object) {
      return Object.getPrototypeOf(this);
    },
    set(this: object, prototype: object) {
      Object.setPrototypeOf(this, prototype);
    },
  });
  try {
    let followed: Json | undefined;
    let replayed: ReturnType<typeof applyChange> = null;
    for (const text of wanted) {
      const changes: PathChange[] = [];
      followed = followState(followed, new Map(Object.entries(JSON.parse(text))), changes);
      for (const change of changes) replayed = applyChange(replayed, change);
      assertEquals([JSON.stringify(followed), JSON.stringify(replayed)], [text, text]);
    }
  } finally {
    Reflect.deleteProperty(Object.prototype, "__proto__");
  }
});

Deno.test("followState() says only what has changed", () => {
  const changes: PathChange[] = [];
  const before = followState(
    undefined,
    { log: ["a", "b"], votes: new Map([["r1", 1]]), view: 1 },
    [],
  );
  followState(before, { log: ["a", "b", "c"], votes: new Map([["r2", 1]]), view: 1 }, changes);
  assertEquals(changes, [[["log", 2], "c"], [["votes", "r2"], 1], [["votes", "r1"]]]);
});

Deno.test("briefly() leaves out the names of fields", () => {
  const times = { kind: "call", client: "ann", invokeUs: 1, returnUs: 2 } as const;
  const operation = { kind: "get", key: "register" };
  const result = { kind: "value", value: null };
  assertEquals(briefly({ ...times, operation, result }), "get register → null");
  assertEquals(briefly({ ...times, operation: "double", result: 4 }), "double → 4");
  assertEquals(
    briefly({ ...times, operation, result: { kind: "stored" } }),
    "get register → stored",
  );
  const total = { name: "a", total: 9, type: "total" };
  assertEquals(briefly({ ...times, operation: "add", result: total }), "add → 9");
});
