// The consistency models of transactions, by the names that Maelstrom gives them, and what each
// forbids. The anomalies are those of Adya's thesis (1999) and of Elle (Kingsbury and Alvaro,
// 2020).

/** Kinds of cycles. A model that forbids one forbids those before it, too. */
export const cycleKinds = ["G0", "G1c", "G-single", "G-nonadjacent", "G2-item"] as const;
export type CycleKind = typeof cycleKinds[number];

/**
 * The sources of order between transactions: their data, each client's sequence, and real time.
 * Each includes those before it.
 */
export const orders = ["data", "process", "realtime"] as const;
export type TransactionOrder = typeof orders[number];

/** The anomalies that are not cycles, the most basic first. */
export const flaws = [
  "unwritten-value",
  "duplicate-elements",
  "dirty-update",
  "G1a",
  "G1b",
  "future-read",
  "internal",
  "lost-update",
  "incompatible-order",
] as const;
export type Anomaly = typeof flaws[number];

/** What a model forbids. */
export interface Rules {
  readonly flaws: readonly Anomaly[];
  readonly cycles: CycleKind;
  readonly order: TransactionOrder;
  /** Whether the model forbids more than these rules check. Elle checks no more of it either. */
  readonly isPartial?: boolean;
}

const uncommitted: Rules = {
  flaws: ["unwritten-value", "duplicate-elements"],
  cycles: "G0",
  order: "data",
};
const committed: Rules = {
  flaws: [...uncommitted.flaws, "dirty-update", "G1a", "G1b", "future-read", "incompatible-order"],
  cycles: "G1c",
  order: "data",
};
const stable: Rules = { ...committed, flaws: [...committed.flaws, "lost-update"] };
const atomic: Rules = { ...committed, flaws: [...committed.flaws, "internal"], isPartial: true };
const snapshot: Rules = { flaws, cycles: "G-nonadjacent", order: "data" };
const serializable: Rules = { flaws, cycles: "G2-item", order: "data" };

export const models: ReadonlyMap<string, Rules> = new Map<string, Rules>([
  ["strict-serializable", { ...serializable, order: "realtime" }],
  ...Object.entries({
    "serializable": serializable,
    "snapshot-isolation": snapshot,
    "read-committed": committed,
    "read-uncommitted": uncommitted,
  }).flatMap(([name, rules]): [string, Rules][] => [
    [name, rules],
    [`strong-session-${name}`, { ...rules, order: "process" }],
    [`strong-${name}`, { ...rules, order: "realtime" }],
  ]),
  ["conflict-serializable", serializable],
  ["repeatable-read", { ...stable, cycles: "G2-item" }],
  ["consistent-view", { ...stable, cycles: "G-single" }],
  ["forward-consistent-view", { ...stable, cycles: "G-single", isPartial: true }],
  ["update-serializable", { ...stable, cycles: "G-single", isPartial: true }],
  ["cursor-stability", stable],
  ["parallel-snapshot-isolation", { ...atomic, flaws }],
  ["prefix", atomic],
  ["causal-cerone", atomic],
  ["read-atomic", atomic],
  ["monotonic-atomic-view", { ...committed, isPartial: true }],
  ["monotonic-snapshot-read", { ...committed, isPartial: true }],
  ["monotonic-view", { ...committed, isPartial: true }],
]);

export function forbids({ cycles }: Rules, kind: CycleKind): boolean {
  return cycleKinds.indexOf(kind) <= cycleKinds.indexOf(cycles);
}
