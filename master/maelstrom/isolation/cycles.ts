// Finds cycles of dependencies between transactions. A cycle is named by its kinds of edges: only
// ww is G0, with wr G1c, with one rw G-single, with several G-nonadjacent, and with two rw in a row
// G2-item.

import { assert } from "../../../core/error.ts";
import { type Dependency, endUs, type Txn } from "./evidence.ts";
import { components, type FilteredGraph, type Hop, shortestPath } from "./graph.ts";
import {
  type CycleKind,
  cycleKinds,
  forbids,
  orders,
  type Rules,
  type TransactionOrder,
} from "./models.ts";

export interface Cycle {
  readonly kind: CycleKind;
  readonly order: TransactionOrder;
  readonly dependencies: readonly Dependency[];
}

/**
 * An edge of the dependency graph. The nodes are the transactions, followed by the moments at which
 * they ended. "A ended before B began" is a path through those moments, which takes three edges per
 * transaction instead of one per pair.
 */
interface Edge {
  readonly to: number;
  readonly kind: Dependency["kind"];
  /** The index in `orders` of the order that this edge assumes. */
  readonly rank: number;
  /** Undefined for an edge to or from a moment. */
  readonly dependency: Dependency | undefined;
}

/** Finds a short cycle that the rules forbid, preferring the most basic kind. */
export function findCycle(
  txns: readonly Txn[],
  dependencies: readonly Dependency[],
  rules: Rules,
): Cycle | undefined {
  const search = new Search(txns, dependencies, rules.order);
  // One pass is enough for a history without an anomaly.
  if (!search.mayHave(rules.cycles, rules.order)) return undefined;
  for (const order of orders.slice(0, orders.indexOf(rules.order) + 1)) {
    if (!search.mayHave(rules.cycles, order)) continue;
    for (const kind of cycleKinds.filter((each) => forbids(rules, each))) {
      const found = kind === "G-single"
        ? search.findSingle(order, rules.cycles === kind)
        : search.find(kind, order);
      if (found !== undefined) return named(simplified(found));
    }
  }
  return undefined;
}

/** From how many vertices of a found cycle the search restarts, to look for a shorter one. */
const restartsMax = 8;

/**
 * The search for cycles. Each node has two vertices. The odd one means "reached by an rw edge", for
 * the kinds of cycle in which that restricts the next edge.
 */
class Search {
  readonly #txns: readonly Txn[];
  readonly #edges: Edge[][];
  readonly #isFree = (vertex: number) => vertex >> 1 >= this.#txns.length;

  constructor(txns: readonly Txn[], dependencies: readonly Dependency[], order: TransactionOrder) {
    this.#txns = txns;
    this.#edges = txns.map(() => []);
    for (const dependency of dependencies) this.#add(dependency);
    if (order !== "data") this.#addSessions();
    if (order === "realtime") this.#addMoments();
  }

  mayHave(kind: CycleKind, order: TransactionOrder): boolean {
    return components(this.#graph(kind, order)).some((component) => component >= 0);
  }

  find(kind: CycleKind, order: TransactionOrder): Dependency[] | undefined {
    const graph = this.#graph(kind, order);
    const parts = components(graph);
    const start = parts.findIndex((part) => part >= 0);
    if (start < 0) return undefined;
    const inside = within(graph, (vertex) => parts[vertex] === parts[start]);
    const around = (vertex: number) => {
      const hops = shortestPath(inside, { from: vertex, to: vertex, isFree: this.#isFree });
      assert(hops !== undefined, "each vertex of a component is on a cycle");
      return hops;
    };
    return around(start).filter(({ from }) => !this.#isFree(from)).slice(0, restartsMax)
      .map(({ from }) => this.#dependencies(around(from)))
      .reduce((best, each) => each.length < best.length ? each : best);
  }

  /**
   * Finds a G-single cycle by trying each rw edge in turn, which may take quadratic time.
   *
   * @param isExact If false, the search gives up after linear time. The search for G-nonadjacent
   * then finds what it missed.
   */
  findSingle(order: TransactionOrder, isExact: boolean): Dependency[] | undefined {
    const graph = this.#graph("G-single", order);
    const others = this.#graph("G1c", order);
    const parts = components(graph);
    let steps = isExact ? Infinity : 100_000 + 8 * graph.size;
    for (let from = 0; from < 2 * this.#txns.length; from += 2) {
      const part = parts[from] ?? -1;
      if (part < 0) continue;
      const inside = within(others, (vertex) => steps-- > 0 && parts[vertex] === part);
      for (const edge of graph.edges(from)) {
        if (edge.kind !== "rw" || parts[graph.follow(from, edge) ?? -1] !== part) continue;
        const back = shortestPath(inside, { from: 2 * edge.to, to: from, isFree: this.#isFree });
        if (back !== undefined) return this.#dependencies([{ from, edge }, ...back]);
        if (steps <= 0) return undefined;
      }
    }
    return undefined;
  }

  /**
   * The graph whose cycles are those up to this kind. For G-single it has those of G-nonadjacent,
   * too.
   */
  #graph(kind: CycleKind, order: TransactionOrder): FilteredGraph<Edge> {
    const rankMax = orders.indexOf(order);
    const hasOdd = kind === "G-single" || kind === "G-nonadjacent";
    return {
      size: 2 * this.#edges.length,
      edges: (vertex) => (vertex % 2 === 0 || hasOdd ? this.#edges[vertex >> 1] : undefined) ?? [],
      follow(vertex, edge) {
        if (edge.rank > rankMax || (edge.kind === "wr" && kind === "G0")) return undefined;
        if (edge.kind !== "rw" || kind === "G2-item") return 2 * edge.to;
        return hasOdd && vertex % 2 === 0 ? 2 * edge.to + 1 : undefined;
      },
    };
  }

  #add(dependency: Dependency): void {
    const { from, to, kind, order } = dependency;
    this.#edges[from.index]?.push({ to: to.index, kind, rank: orders.indexOf(order), dependency });
  }

  #addSessions(): void {
    const previous = new Map<string, Txn>();
    for (const txn of this.#txns) {
      if (txn.fate === "refused") continue;
      const before = previous.get(txn.call.client);
      if (before !== undefined) this.#add(ended(before, txn, "process"));
      // A transaction without an answer may take effect at any later time, so it precedes nothing.
      if (txn.fate === "done") previous.set(txn.call.client, txn);
    }
  }

  #addMoments(): void {
    const rank = orders.indexOf("realtime");
    const link = (from: number, to: number) =>
      this.#edges[from]?.push({ to, kind: "ended", rank, dependency: undefined });
    const ends = this.#txns.filter(({ fate }) => fate === "done")
      .sort((a, b) => endUs(a) - endUs(b));
    const first = this.#txns.length;
    for (const [index, txn] of ends.entries()) {
      this.#edges.push([]);
      link(txn.index, first + index);
      if (index > 0) link(first + index - 1, first + index);
    }
    let past = 0;
    for (const { index, fate, call } of this.#txns) {
      while ((ends[past]?.call.returnUs ?? Infinity) < call.invokeUs) past++;
      if (past > 0 && fate !== "refused") link(first + past - 1, index);
    }
  }

  /** The dependencies along a path that begins at a transaction. */
  #dependencies(hops: readonly Hop<Edge>[]): Dependency[] {
    let left: Txn | undefined;
    return hops.flatMap(({ from, edge }) => {
      left = this.#txns[from >> 1] ?? left;
      const entered = this.#txns[edge.to];
      if (left === undefined || entered === undefined) return [];
      return edge.dependency ?? ended(left, entered, "realtime");
    });
  }
}

function within(graph: FilteredGraph<Edge>, has: (vertex: number) => boolean): FilteredGraph<Edge> {
  return {
    ...graph,
    follow(vertex, edge) {
      const next = graph.follow(vertex, edge);
      return next !== undefined && has(next) ? next : undefined;
    },
  };
}

function ended(from: Txn, to: Txn, order: TransactionOrder): Dependency {
  return {
    from,
    to,
    kind: "ended",
    order,
    why: (name) =>
      order === "process"
        ? `one client ran ${name(from)} and then ${name(to)}`
        : `${name(from)} was answered before ${name(to)} began`,
  };
}

/**
 * The same cycle with no transaction twice, and with consecutive "ended" dependencies merged into
 * one.
 */
function simplified(cycle: readonly Dependency[]): readonly Dependency[] {
  const places = new Map<Txn, number>();
  for (const [index, { from }] of cycle.entries()) {
    const place = places.get(from);
    places.set(from, index);
    if (place === undefined) continue;
    // A repeated transaction splits the cycle into two loops. Keep one in which the split does not
    // put two rw edges in a row; at least one qualifies.
    const inner = cycle.slice(place, index);
    const isAdjacent = inner[0]?.kind === "rw" && inner.at(-1)?.kind === "rw";
    return simplified(isAdjacent ? cycle.toSpliced(place, index - place) : inner);
  }
  const start = cycle.findIndex(({ kind }) => kind !== "ended");
  const joined: Dependency[] = [];
  for (const each of [...cycle.slice(start), ...cycle.slice(0, start)]) {
    const last = joined.at(-1);
    if (last?.kind !== "ended" || each.kind !== "ended") joined.push(each);
    else joined[joined.length - 1] = ended(last.from, each.to, strongest([last, each]));
  }
  return joined;
}

function strongest(dependencies: readonly Dependency[]): TransactionOrder {
  return orders.findLast((order) => dependencies.some((each) => each.order === order)) ?? "data";
}

function named(dependencies: readonly Dependency[]): Cycle {
  const kinds = dependencies.map(({ kind }) => kind);
  const misses = kinds.filter((kind) => kind === "rw").length;
  let kind: CycleKind = kinds.includes("wr") ? "G1c" : "G0";
  if (misses === 1) kind = "G-single";
  if (misses > 1) {
    const isAdjacent = kinds.some((each, index) => each === "rw" && kinds.at(index - 1) === "rw");
    kind = isAdjacent ? "G2-item" : "G-nonadjacent";
  }
  return { kind, order: strongest(dependencies), dependencies };
}
