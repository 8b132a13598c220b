// The entities with a schema in the archives: what the release was sent, and the states that deploy 3 must find.

import type { Message } from "./stored_runs.ts";

export interface StoredEntity {
  readonly agent: string;
  readonly key: string;
  /** What the release was sent in deploy 1, and in deploy 2. */
  readonly before: readonly [readonly Message[], (readonly Message[])?];
  readonly state: object;
  /** What a test sends, and the fields that it changes. */
  readonly after?: readonly [Message, object];
}

const open = (city: string): Message => ({ type: "open", city });
const move = (city: string): Message => ({ type: "move", city });
const add = (item: string): Message => ({ type: "add", item });
const replace = (item: string): Message => ({ type: "replace", item });
const pay = (amount: number): Message => ({ type: "pay", amount });
const lines = [{ cents: 500, count: 1 }];
const visits = [["first", 7, 2, "é", "\n"]];

export const storedEntities: readonly StoredEntity[] = [
  {
    agent: "accounts",
    key: "implied default",
    before: [[open("Lisbon")]],
    state: { address: { city: "Lisbon" }, lines, visits, plan: "plan 3" },
    after: [move("Oslo"), { address: { city: "Oslo" }, visits: [] }],
  },
  {
    agent: "accounts",
    key: "stored default",
    before: [[open("Lisbon")], [move("Oslo")]],
    state: { address: { city: "Oslo" }, lines, visits: [], plan: "plan 2" },
  },
  {
    agent: "accounts",
    key: "new \\ é",
    before: [[], [open("Oslo")]],
    state: { address: { city: "Oslo" }, lines: [{ cents: 500, count: 2 }], visits, plan: "plan 2" },
  },
  {
    agent: "accounts",
    key: "deleted",
    before: [[open("Oslo")], [{ type: "close" }]],
    state: { lines: [], visits: [], plan: "plan 3" },
  },
  {
    agent: "carts",
    key: "appended",
    before: [[add("a"), add("b")]],
    state: { items: ["a", "b"], added: 2, isGift: false },
    after: [add("c"), { items: ["a", "b", "c"], added: 3 }],
  },
  {
    agent: "carts",
    key: "mixed",
    before: [[add("a"), replace("b"), add("c")], [add("d")]],
    state: { items: ["b", "c", "d"], added: 3, isGift: false },
    after: [replace("e"), { items: ["e"] }],
  },
  {
    agent: "wallets",
    key: "converted",
    before: [[pay(20), pay(30)]],
    state: { cents: 5000 },
    after: [pay(1), { cents: 5001 }],
  },
  {
    agent: "wallets",
    key: "not converted",
    before: [[pay(2), pay(-9)]],
    state: { cents: -700 },
    after: [pay(1), { cents: -699 }],
  },
  { agent: "wallets", key: "updated", before: [[pay(3)], [pay(4)]], state: { cents: 304 } },
  { agent: "wallets", key: "new", before: [[], [pay(4)]], state: { cents: 4 } },
  {
    agent: "till",
    key: "",
    before: [[pay(20), pay(30)]],
    state: { cents: 5000 },
    after: [pay(1), { cents: 5001 }],
  },
];
