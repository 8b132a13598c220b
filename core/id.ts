// The names of things: agents, boxes, and the virtual destinations that agents send to.

/**
 * Sets names apart from other strings. If a string is given instead, the compiler's message says which function makes a
 * name of it.
 *
 * @internal
 */
declare const madeBy: unique symbol;

/** The physical name of an agent, a token without white space, unique in its grid. */
export type AgentId = string & { readonly [madeBy]: "agentId(text)" };

/**
 * An agent's id, or a plain string that spells one.
 *
 * @internal
 */
export type AgentName = string & { readonly [madeBy]?: "agentId(text)" };

/** A destination as an agent names it; the grid's routes say which agents are behind it. */
export type VirtualId = string & { readonly [madeBy]: "virtualId(text)" };

/** The canonical address of a box, `127.0.0.1:5000` or `[::1]:5000`; a decimal number in the numeric chatroom. */
export type BoxId = string & { readonly [madeBy]: "boxId(text)" };

/** The longest id that anything accepts, in characters. */
export const idLengthMax = 256;

const token = /^[^\s\p{Cc}\p{Cs}]+$/u;

/**
 * Whether `text` can name an agent or a virtual destination: no white space, no control characters, no half of a
 * surrogate pair, which neither a journal nor a line can hold.
 */
export function isToken(text: string): boolean {
  return text.length <= idLengthMax && token.test(text);
}

function requireToken(text: string, what: string): void {
  if (isToken(text)) return;
  const wanted = `1 to ${idLengthMax} characters without white space`;
  throw new SyntaxError(`Cannot use ${JSON.stringify(text)} as ${what}, expected ${wanted}`);
}

/**
 * The agent id that `text` spells.
 *
 * @throws {SyntaxError} if it is empty, too long, or holds white space.
 */
export function agentId(text: string): AgentId {
  requireToken(text, "an agent id");
  return text as AgentId;
}

/**
 * The virtual destination that `text` spells.
 *
 * @throws {SyntaxError} if it is empty, too long, or holds white space.
 */
export function virtualId(text: string): VirtualId {
  requireToken(text, "a virtual destination");
  return text as VirtualId;
}

/**
 * Orders ids by the bytes of their UTF-8. This decides which of two boxes dials the other, and how `alive` is sorted.
 * Comparing UTF-16 code units would differ for characters beyond the basic plane.
 */
export function compareBytes(a: string, b: string): number {
  if (a === b) return 0;
  const left = [...a];
  const right = [...b];
  for (let i = 0; i < left.length && i < right.length; i++) {
    const difference = (left[i]?.codePointAt(0) ?? 0) - (right[i]?.codePointAt(0) ?? 0);
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}
