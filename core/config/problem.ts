// A problem of a grid: where, what was found, what is expected. All problems are collected, not just the first. Offsets
// and paths in the text of a grid file are converted to lines and columns here.

import { countBefore } from "../data/binary_search.ts";
import { gridLimits } from "./form.ts";
import { count, type Path, showPath } from "../text/wording.ts";
import type { Field, ProblemDescription } from "./field.ts";

/** A position in a grid file. */
export interface Place {
  /** The file's name as it was given; empty for a grid made by a program. */
  readonly file: string;
  /** The JSON path as the file has it, `agents.200.routes.2`; empty for the whole file. */
  readonly path: string;
  /** From 1; 0 where there is no text. */
  readonly line: number;
  /** In UTF-16 units from 1; 0 where there is no text. */
  readonly column: number;
}

/** A problem of a grid. It reads "PATH FOUND, expected WANTED. HINT". */
export interface Problem extends Place {
  /** A grid with an error does not run; a warning is only shown. */
  readonly severity: "error" | "warning";
  /** What is wrong, such as `is "b9"`. */
  readonly found: string;
  /** The expected value, and never advice; empty if no value would mend the problem. */
  readonly wanted: string;
  /** Advice, as sentences that begin with a capital; or the cause, which follows a colon. */
  readonly hint?: string;
  /** Set for a warning of wrong answers. It is an error for code that is to run, but the grid loads, so that its data can be read. */
  readonly stopsCode?: true;
}

/** The file of a grid, so that problems found later can still point into it. */
export interface Source {
  /** The name to show in problems. */
  readonly file: string;
  /** The path to the object of agents: none in GoOvid's form, `agents` in the other. */
  readonly agentsPath: Path;
  /** The position of the value at `path`, or of its key. For a missing value, that of the nearest enclosing one. */
  locate(path: Path, part?: "key" | "value"): Place;
}

/** The source of a grid made by a program, which has no lines. */
export const noSource: Source = {
  file: "",
  agentsPath: [],
  locate: (path) => ({ file: "", path: showPath(path), line: 0, column: 0 }),
};

/**
 * A problem as one line of text.
 *
 * @example
 * ```ts
 * import { parseGrid } from "./parse.ts";
 *
 * const { problems } = parseGrid(`{ "1": { "type": "dummy", "box": "here" } }`, "grid.json");
 * console.error(problems.map(describeProblem).join("\n"));
 * // grid.json:1:34: 1.box is "here", expected an IP address and a port such as 127.0.0.1:5000 or [::1]:5000
 * ```
 */
export function describeProblem(problem: Problem): string {
  const { file, path, line, column, severity } = problem;
  const position = line === 0 ? file : `${file}:${line}:${column}`;
  return (position === "" ? "" : `${position}: `) +
    (severity === "warning" ? "warning: " : "") +
    `${path === "" ? "the grid" : path} ${describeFinding(problem)}`;
}

/** The text of a problem that follows its path. */
export function describeFinding({ found, wanted, hint = "" }: ProblemDescription): string {
  const fault = wanted === "" ? found : `${found}, expected ${wanted}`;
  // A hint may be the error of a plugin, with several lines.
  const line = hint.trim().replace(/\s*[\r\n]\s*/g, " ");
  if (line === "") return fault;
  return /^\p{Lu}/u.test(line) ? `${fault}. ${line}` : `${fault}: ${line}`;
}

/** The order of problems: by file, then by place in it. */
export function compareProblems(a: Problem, b: Problem): number {
  if (a.file !== b.file) return a.file < b.file ? -1 : 1;
  return a.line - b.line || a.column - b.column;
}

/** Reports a problem of the value at `path` of a grid, or of its key. */
export type ProblemReporter = (
  path: Path,
  finding: ProblemDescription,
  part?: "key" | "value",
) => void;

/** Collects the problems of a file. Beyond a limit, it only counts them. */
export class Problems {
  /** Whether the grid must not run. */
  failed = false;
  readonly #told: Problem[] = [];
  readonly #texts = new Set<string>();
  #untold = 0;

  constructor(readonly file: string) {}

  add(
    place: Place,
    { hint, ...finding }: ProblemDescription,
    severity: Problem["severity"] = "error",
  ): void {
    this.failed ||= severity === "error";
    const problem = { ...place, severity, ...finding, ...hint !== undefined && { hint } };
    // All agents of an entry with a "count" have the same problems.
    const text = describeProblem(problem);
    if (this.#texts.has(text)) return;
    if (this.#told.length >= gridLimits.problemsMax) this.#untold++;
    else {
      this.#told.push(problem);
      this.#texts.add(text);
    }
  }

  warn(place: Place, finding: ProblemDescription): void {
    this.add(place, finding, "warning");
  }

  /** All problems by position. If there were too many, one more that counts the rest. */
  list(): Problem[] {
    const listed = this.#told.toSorted(compareProblems);
    if (this.#untold === 0) return listed;
    return [...listed, {
      ...noSource.locate([]),
      file: this.file,
      severity: this.failed ? "error" : "warning",
      found: `has ${count(this.#untold, "more problem")}`,
      wanted: "",
      hint: "Correct those above first",
    }];
  }
}

/** The position of `offset`; `path` is its name in problems. */
export type PlaceOf = (path: Path, offset: number) => Place;

/** The places of a text. Lines end with a line feed, a carriage return, or both. */
export function placesOf(text: string, file: string): PlaceOf {
  const ends = text.matchAll(/\r\n?|\n/g);
  const starts = [0, ...Array.from(ends, (end) => end.index + end[0].length)];
  return (path, offset) => {
    const line = countBefore(starts.length, (at) => (starts[at] ?? 0) <= offset);
    return { file, path: showPath(path), line, column: offset - (starts[line - 1] ?? 0) + 1 };
  };
}

/** The source of a grid whose text was read as `root`. */
export function sourceOf(
  file: string,
  agentsPath: Path,
  root: Field | undefined,
  placeOf: PlaceOf,
): Source {
  return {
    file,
    agentsPath,
    locate(path, part = "value") {
      let field = root;
      for (const step of path) {
        const inner = field && partOf(field, step);
        if (inner === undefined) return placeOf(path, field?.offset ?? 0);
        field = inner;
      }
      return placeOf(path, field?.[part === "key" ? "keyOffset" : "offset"] ?? 0);
    },
  };
}

/** A member by its key. An item by its index or, as the targets of a route, by its value. */
function partOf(field: Field, step: string | number): Field | undefined {
  const named = typeof step === "string"
    ? field.items.find(({ scalar }) => scalar === step)
    : undefined;
  return field.get(String(step)) ?? named ?? field.items[Number(step)];
}
