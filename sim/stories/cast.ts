// A cast: the grid of a protocol's golden transcripts, and how its messages and records are
// formatted.

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Grid } from "../../core/grid/grid.ts";

/** The options that a story may set for its grid, with their defaults. */
export type CastOptions = { readonly [name: string]: number | string };

/** A line to be typed at an agent's terminal. */
export interface Typed {
  /** The agent that has the terminal. */
  readonly agent: string;
  /** The line, without a line feed. */
  readonly line: string;
}

/** The grid of a protocol for golden transcripts. Give it to {@linkcode defineCast}. */
export interface Cast<O extends CastOptions = CastOptions> {
  /** The name by which the command `grid` selects this cast. */
  readonly name: string;
  /**
   * Options of `grid` besides `seed`, `latency` and `sync`. The defaults also determine their
   * types.
   */
  readonly options: O;
  /**
   * The grid for these options.
   *
   * @param isFirst Whether a box starts with this grid for the first time, see
   * `WorldOptions.laterGrid`.
   */
  grid(options: O, isFirst: boolean): Grid;
  /** The types of all agents in that grid. */
  readonly definitions: readonly AgentDefinition[];
  /**
   * What `client NAME WORDS...` types, and where. Default: the words, at the terminal of the agent
   * with that name.
   *
   * @throws {Error} if the words are not a valid request.
   */
  ask?(client: string, words: readonly string[]): Typed;
  /** Formats a message, without its type; default: its fields. */
  message?(message: AnyMessage): string;
  /** Formats a record; default: its fields. */
  record?(record: Json): string;
  /** Formats the detail of a note; default: its fields. */
  note?(detail: Json): string;
  /** Formats a line that an agent printed; default: unchanged. */
  printed?(text: string): string;
  /**
   * Types of messages, such as heartbeats, that are hidden if they repeat the last one between the
   * same two agents.
   */
  readonly repeated?: readonly string[];
  /**
   * Extra commands, each of which formats an agent's state on one line. `until` matches against the
   * view `state`, which shows all fields by default.
   */
  readonly views?: { readonly [command: string]: (state: object, agent: string) => string };
  /** The agents that a view shows if none is named; default: all. */
  shown?(options: O): readonly string[];
  /**
   * Lets boxes send before they sync, which is wrong: use it to see that mistake in the transcript.
   */
  readonly sendBeforeSync?: boolean;
}

/**
 * Makes a cast from its definition.
 *
 * @example A cast of one agent, and a story of it.
 * ```ts
 * import { defineAgent, plainGrid } from "ovid";
 * import { retell } from "./golden.ts";
 * import { storyOf } from "./story.ts";
 * import { assertEquals } from "@std/assert";
 *
 * const echo = defineAgent({
 *   type: "echo",
 *   doc: "Prints what is typed.",
 *   protocol: {},
 *   devices: ["terminal"],
 *   init: () => ({ lines: 0 }),
 *   on: {},
 *   onDevice: {
 *     terminal(state, event, ctx) {
 *       if (event.type !== "line") return;
 *       state.lines++;
 *       ctx.output("terminal", { type: "print", text: event.text });
 *     },
 *   },
 * });
 * const cast = defineCast({
 *   name: "echo",
 *   options: {},
 *   grid: () => plainGrid({ echo: { type: "echo", box: "b1" } }),
 *   definitions: [echo],
 * });
 *
 * const text = `grid echo
 * start
 * client echo hello
 * stabilize
 * state echo
 * ----
 * b1       :: starts with an empty disk
 * echo     >  hello
 * echo     =  lines=1
 * `;
 * assertEquals(retell(text, { file: "echo.txt", teller: storyOf([cast]) }), text);
 * ```
 */
export function defineCast<O extends CastOptions>(cast: Cast<O>): Cast {
  return Object.freeze(cast);
}

/** Longer texts are cut short. */
const textLengthMax = 60;

/** The fields of an object, as `name=value`; undefined ones are omitted. */
export function formatFields(object: object): string {
  return Object.entries(object).filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${formatValue(value)}`).join(" ");
}

/** An object with a `kind`, which comes first: `opened session=1`. */
export function formatKind(object: object): string {
  const { kind, ...rest } = fieldsOf(object);
  if (typeof kind !== "string") return formatFields(object);
  return kind in rest ? formatFields(rest) : `${kind} ${formatFields(rest)}`.trimEnd();
}

/** Formats any value for a transcript. */
export function formatValue(value: unknown): string {
  if (typeof value === "string") return formatText(value);
  if (value instanceof Map) {
    const pairs = [...value].map(([key, value]) => `${formatValue(key)}=${formatValue(value)}`);
    return `{${pairs.join(" ")}}`;
  }
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  if (Array.isArray(value) || value instanceof Set) {
    return `[${[...value].map(formatValue).join(" ")}]`;
  }
  if (typeof value === "object" && value !== null) return `{${formatFields(value)}}`;
  return String(value);
}

function formatText(text: string): string {
  if (text.length > textLengthMax) {
    return `${JSON.stringify(text.slice(0, 20))}... (${text.length} characters)`;
  }
  return /^[^\s"'{}[\]=;]+$/.test(text) ? text : JSON.stringify(text);
}
