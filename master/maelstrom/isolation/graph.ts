// Searches in a directed graph whose vertices are numbers. They use no recursion: a path may be as
// long as a history.

/**
 * A graph whose edges are filtered by `follow`, so that one list of edges can serve many graphs.
 */
export interface FilteredGraph<E> {
  readonly size: number;
  edges(vertex: number): readonly E[];
  /** Where an edge leads from this vertex; undefined if it may not be taken. */
  follow(vertex: number, edge: E): number | undefined;
}

/**
 * The strongly connected component of each vertex, or -1 if the vertex is on no cycle (Tarjan,
 * 1972).
 */
export function components<E>(graph: FilteredGraph<E>): Int32Array {
  const found = new Int32Array(graph.size).fill(-1);
  const rank = new Int32Array(graph.size);
  const low = new Int32Array(graph.size);
  const cursor = new Int32Array(graph.size);
  const closed = 2 ** 31 - 1;
  const open: number[] = [];
  let visits = 0;
  for (let root = 0; root < graph.size; root++) {
    if (rank[root] !== 0) continue;
    const path = [root];
    for (let vertex = path.at(-1); vertex !== undefined; vertex = path.at(-1)) {
      if (rank[vertex] === 0) {
        rank[vertex] = low[vertex] = ++visits;
        open.push(vertex);
      }
      const taken = cursor[vertex] ?? 0;
      const edge = graph.edges(vertex)[taken];
      if (edge !== undefined) {
        const next = graph.follow(vertex, edge);
        if (next !== undefined && rank[next] === 0) {
          // The cursor stays, so this edge is examined again after `next` is finished.
          path.push(next);
          continue;
        }
        if (next !== undefined) low[vertex] = Math.min(low[vertex] ?? 0, low[next] ?? 0);
        cursor[vertex] = taken + 1;
        continue;
      }
      path.pop();
      if (low[vertex] !== rank[vertex]) continue;
      const members = open.splice(open.lastIndexOf(vertex));
      for (const member of members) {
        low[member] = closed;
        if (members.length > 1) found[member] = vertex;
      }
    }
  }
  return found;
}

export interface Hop<E> {
  readonly from: number;
  readonly edge: E;
}

/**
 * A shortest path with at least one edge, or undefined.
 *
 * @param isFree Whether entering a vertex adds nothing to the length.
 */
export function shortestPath<E>(
  graph: FilteredGraph<E>,
  { from, to, isFree }: { from: number; to: number; isFree: (vertex: number) => boolean },
): Hop<E>[] | undefined {
  const reached = new Map<number, Hop<E>>();
  for (let level = [from]; level.length > 0 && !reached.has(to);) {
    const following: number[] = [];
    for (const vertex of level) {
      if (reached.has(to)) break;
      for (const edge of graph.edges(vertex)) {
        const next = graph.follow(vertex, edge);
        if (next === undefined || reached.has(next)) continue;
        reached.set(next, { from: vertex, edge });
        (isFree(next) ? level : following).push(next);
      }
    }
    level = following;
  }
  const hops: Hop<E>[] = [];
  for (let hop = reached.get(to); hop !== undefined; hop = reached.get(hop.from)) {
    hops.push(hop);
    if (hop.from === from) return hops.reverse();
  }
  return undefined;
}
