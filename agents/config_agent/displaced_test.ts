import { assertEquals } from "@std/assert";
import { a, b, c, counterOn, d, e, keyedCounter, written } from "../../tests/rigs/change.ts";
import { builtIns } from "../registry.ts";
import { displacedBy, disputedBy, noEvidence } from "./displaced.ts";

const definitions = new Map([...builtIns, ["./counter.ts", keyedCounter]]);
const gridOf = (agents) => written(agents).grid;
const till = (place) => gridOf({ till: counterOn(place) });
const shard = { by: "key", into: 2 };

/** The boxes whose data stay behind. */
const behind = (running, file, evidence = {}) => [
  ...new Set(
    displacedBy(file, running, definitions, { ...noEvidence, ...evidence }).map(({ box }) => box),
  ),
];

const edits = {
  "another box": [{ box: a }, { box: b }, [a]],
  "boxes in place of box": [{ box: a }, { boxes: [a, b, c] }, [a]],
  "box in place of boxes": [{ boxes: [a, b, c] }, { box: a }, [a, b, c]],
  "shards": [{ boxes: [a, b] }, { boxes: [a, b], shard }, [a, b]],
  "another consensus": [{ boxes: [a, b] }, { boxes: [a, b], consensus: "paxos" }, [a, b]],
  "more boxes": [{ boxes: [a, b, c] }, { boxes: [a, b, c, d, e] }, [a, b, c]],
  "another order of boxes": [{ boxes: [a, b, c] }, { boxes: [b, a, c] }, [a, b]],
  "a new majority": [{ boxes: [a, b, c] }, { boxes: [a, d, e] }, [b, c]],
  "other attrs": [{ box: a }, { box: a, attrs: { label: "new" } }, []],
  "boxes beside box": [{ box: a }, { box: a, boxes: [a, b, c] }, []],
  "boxes without the former box": [{ box: a, boxes: [b, c] }, { boxes: [b, c] }, []],
  "more boxes beside the founders": [{ boxes: [a, b] }, { boxes: [a, b, c], founders: 2 }, []],
  "a new box for a lost one": [{ boxes: [a, b, c] }, { boxes: [a, b, d] }, []],
};

for (const [edit, [before, after, boxes]] of Object.entries(edits)) {
  Deno.test(`displacedBy(): ${edit} leaves ${boxes.length} boxes' data behind`, () => {
    assertEquals(behind(till(before), till(after)), boxes);
  });
}

Deno.test("displacedBy() lets agents come and go, and those without data move", () => {
  const running = gridOf({ old: counterOn({ box: a }), idle: { type: "dummy", box: a } });
  const file = gridOf({ keys: { type: "gobby", boxes: [b] }, idle: { type: "dummy", box: b } });
  assertEquals(behind(running, file), []);
});

Deno.test("displacedBy() takes a new agent of the same type on other boxes for a renamed one", () => {
  const tips = (place) => gridOf({ tips: counterOn(place) });
  assertEquals(displacedBy(tips({ box: b }), till({ box: a }), definitions, noEvidence), [
    { name: "till", box: a, renamedTo: "tips" },
  ]);
  assertEquals(behind(till({ box: a }), tips({ boxes: [a, b, c] })), [a]);
  assertEquals(behind(till({ boxes: [a, b, c], shard }), tips({ box: d })), [a, b, c]);
  assertEquals(behind(till({ box: a }), tips({ box: b }), { hasData: () => false }), []);
  const both = gridOf({ till: counterOn({ box: a }), tips: counterOn({ box: b }) });
  assertEquals(behind(both, tips({ box: b })), []);
});

Deno.test("displacedBy() goes by the disk for an agent that declares no data", () => {
  const source = (box) => gridOf({ source: { type: "vr_tty", box } });
  assertEquals(behind(source(a), source(b), { isInUse: () => true }), []);
  assertEquals(behind(source(a), source(b), { hasData: () => true }), [a]);
});

Deno.test("displacedBy() knows the replicas of Gobby by its name", () => {
  const locks = (...boxes) => gridOf({ locks: { type: "gobby", boxes } });
  const displaced = displacedBy(locks(c, d, e), locks(a, b, c), definitions, noEvidence);
  assertEquals(displaced, [a, b, c].map((box) => ({ name: "locks", box })));
});

Deno.test("displacedBy() lets go of data that are not there, or have arrived, unless they are in use", () => {
  const [running, file, yes] = [till({ box: a }), till({ box: b }), () => true];
  assertEquals(behind(running, file, { isEmpty: yes }), []);
  assertEquals(behind(running, file, { hasArrived: yes }), []);
  assertEquals(behind(running, file, { isEmpty: yes, hasArrived: yes, isInUse: yes }), [a]);
  const isInUse = ({ box }) => box === c;
  assertEquals(behind(till({ boxes: [a, b, c] }), till({ boxes: [a, b, d] }), { isInUse }), [c]);
});

Deno.test("disputedBy() objects only if neither version may follow the other", () => {
  const disputed = (ours, theirs) => disputedBy([till(ours), till(theirs)], definitions, [a, b]);
  assertEquals(disputed({ box: b }, { box: a }), [{ name: "till", box: a }]);
  assertEquals(disputed({ box: a }, { box: a, boxes: [a, b] }), []);
  assertEquals(disputed({ box: a, boxes: [a, b] }, { box: a }), []);
});
