// What a catalog is sent, and what it must have afterwards. A release has run rounds 1 and 2, and tests run round 3.

export type Round = 1 | 2 | 3;

export type Item = {
  readonly code: string;
  readonly price: number | null;
  readonly tags: string[];
};

/** Without an item, the entity is deleted. */
type Write = readonly [key: string, item: Item | undefined];

const item = (code: string, price: number | null, ...tags: string[]): Item => ({
  code,
  price,
  tags,
});

/** The orders of the keys, the codes, the prices and the writes all differ. */
export const writes: Readonly<Record<Round, readonly Write[]>> = {
  1: [
    ["pear", item("a1", 10, "fruit", "sale")],
    ["fig", item("b1", 9, "fruit")],
    ["voucher", item("a9", -2.5, "sale")],
    ["sample", item("freed", null, "sale")],
    ["é \\ \n", item("bé", 1e21)],
    ["apple", item("a4", 10, "fruit")],
    ["poster", item("Z", null)],
  ],
  2: [
    ["sample", undefined],
    ["fig", item("b7", 100, "sale")],
    ["kiwi", item("a3", 0, "fruit")],
    ["date", item("b2", 0.25, "fruit", "sale")],
  ],
  3: [["poster", undefined], ["apple", item("a8", -30, "sale")], ["lime", item("a4", 9, "fruit")]],
};

const writesUpTo = (round: Round): Write[] => Object.values(writes).slice(0, round).flat();

/** The entities after a round, as a list without an order has them. */
export function entitiesAfter(round: Round): { key: string; index: Item }[] {
  return [...new Map(writesUpTo(round))]
    .flatMap(([key, index]) => index === undefined ? [] : { key, index })
    .sort((a, b) => a.key < b.key ? -1 : 1);
}

/** The codes that wait in the queues after a round, the oldest first. */
export function queuedAfter(round: Round): string[] {
  return writesUpTo(round).flatMap(([, item]) => typeof item?.price === "number" ? item.code : []);
}
