// The public surface of Ovid as a graph, and the two ways to compare such graphs. Types, schemas and commands all become
// nodes, so that one comparison serves them all, whatever the types inside Ovid are called.

/** One place of the surface: a type, a field, a parameter, a command. */
export interface Node {
  /** What it may be: `string`, `"put"`, `undefined`, a flag, `takes 2` for a call with two arguments. */
  readonly words: Set<string>;
  /** Its parts: `.field`, `(0)` for a parameter, `()` for a result, `<put>.key` for a field of one variant. */
  readonly parts: Map<string, Node>;
}

export function newNode(words: Iterable<string> = []): Node {
  return { words: new Set(words), parts: new Map() };
}

/** The word of an object whose reader refuses unknown fields. */
export const strict = "strict";

/** Visits each pair of nodes at the same path once, the shortest paths first. */
function* pairs(one: Node, other: Node): Generator<[path: string, Node, Node]> {
  const seen = new Map<Node, Set<Node>>();
  const queue: [string, Node, Node][] = [["", one, other]];
  for (const [path, left, right] of queue) {
    const partners = seen.get(left) ?? new Set();
    if (partners.has(right)) continue;
    seen.set(left, partners.add(right));
    yield [path, left, right];
    for (const [name, part] of left.parts) {
      const partner = right.parts.get(name);
      if (partner !== undefined) queue.push([path + name, part, partner]);
    }
  }
}

/** Whether a word says what may be, not what must be. */
const isOffer = (word: string) => !/^(<.*>)?(strict$|given$|needs )/.test(word);

function allows({ words }: Node, word: string): boolean {
  return words.has(word) || words.has("unknown") || (word.startsWith('"') && words.has("string"));
}

/** What a release had and today's Ovid lacks. */
export function lost(release: Node, today: Node): string[] {
  return pairs(release, today).flatMap(([path, then, now]) => [
    ...[...then.words].filter((word) => isOffer(word) && !allows(now, word))
      .map((word) => `${path}: ${word}`),
    ...[...then.parts.keys()].filter((name) => !now.parts.has(name) && !now.words.has("unknown"))
      .map((name) => path + name),
    // A field that programs must give now, and did not know then.
    ...[...now.words].filter((word) => word.includes("needs ") && !then.words.has(word))
      .filter((word) => then.words.has(word.replace(/needs .*/, "given")))
      .map((word) => `${path}: ${word}`),
  ]).toArray();
}

/** What today's messages may have that a release would refuse. */
export function refused(today: Node, release: Node): string[] {
  return pairs(today, release).filter(([, , then]) => !then.words.has("unknown")).flatMap((
    [path, now, then],
  ) => [
    ...[...now.words].filter((word) => isOffer(word) && !allows(then, word))
      .map((word) => `${path}: ${word}`),
    ...[...now.parts.keys()].filter((name) =>
      !then.parts.has(name) && then.words.has(name.replace(/\..*/, strict))
    ).map((name) => path + name),
  ]).toArray();
}

/** A line for each node that has parts: its words, and for each part its words or the number of its line. */
export function formatGraph(root: Node): string {
  const lines = new Map([[root, 1]]);
  const written: string[] = [];
  for (const [node] of lines) {
    const parts = Array.from(node.parts, ([name, part]) => {
      if (part.parts.size === 0) return [name, [...part.words].join("|")];
      if (!lines.has(part)) lines.set(part, lines.size + 1);
      return [name, lines.get(part)];
    });
    const words = node.words.size === 0 ? [] : [["", [...node.words].join("|")]];
    written.push(JSON.stringify(Object.fromEntries([...words, ...parts])));
  }
  return `${written.join("\n")}\n`;
}

export function parseGraph(text: string): Node {
  const lines = text.trimEnd().split("\n");
  const nodes = lines.map(() => newNode());
  const wordsIn = (joined: string) => joined.split("|").filter((word) => word !== "");
  const nodeAt = (line: number) => {
    const node = nodes[line - 1];
    if (node === undefined) throw new RangeError(`The listing has no line ${line}`);
    return node;
  };
  lines.forEach((line, index) => {
    const { words, parts } = nodeAt(index + 1);
    for (const [name, part] of Object.entries<string | number>(JSON.parse(line))) {
      if (typeof part === "number") parts.set(name, nodeAt(part));
      else if (name !== "") parts.set(name, newNode(wordsIn(part)));
      else for (const word of wordsIn(part)) words.add(word);
    }
  });
  return nodeAt(1);
}
