// Refuses the lines of `.env` that work locally, but that Compose, kubectl or systemd would read
// differently. Each of them has its own parser.

import { cannotExport } from "./deployment.ts";
import type { Supervisor } from "./volumes.ts";
import { readEnvFile } from "../grid/env_file.ts";
import type { Assignment } from "../grid/env_syntax.ts";

interface Reader {
  readonly program: string;
  readonly advice: string;
  /** Whether the program is sure to read the same value as Ovid. */
  agrees(assignment: Assignment): boolean;
}

const afterName = (text: string) => text.slice(text.indexOf("=") + 1).trim();

const readers: Readonly<Record<Supervisor, Reader>> = {
  compose: {
    program: "Compose",
    advice: "put single quotes around a value with $, # or \\, but none around one that ends in \\",
    agrees: ({ text }) =>
      /^('[^']*(?<!\\)'|"([^"$\\]|\\[nr])*"|(?!["'`])[^$#]*)( +#.*)?$/.test(afterName(text)),
  },
  kubernetes: {
    program: "kubectl",
    advice:
      "write NAME=value without export, quotes, padding or a comment, and add a value with # or a line break to the Secret by hand",
    agrees: ({ text, name, value }) => text === `${name}=${value}`,
  },
  systemd: {
    program: "systemd",
    advice: "write NAME='value' without export or a comment",
    agrees: ({ text }) =>
      /^\w+\s*=/.test(text) && /^('[^']*'|"[^"\\]*"|(?!["'`])[^\\#]*)$/.test(afterName(text)),
  },
};

/**
 * Checks the `.env` of a grid that is exported to `system`. The error quotes no value.
 *
 * @throws {BadGridError} if the boxes might get other values there than on this machine.
 */
export function requireSameEnv(system: Supervisor, gridFile: string): void {
  const { program, advice, agrees } = readers[system];
  const env = readEnvFile(gridFile);
  if (env === undefined) return;
  const refuse = (part: string, remedy: string) =>
    cannotExport(system, `${program} may misread ${part}${env.file}; ${remedy}`);
  if (env.isConverted) throw refuse("", "save it as UTF-8 with LF or CRLF");
  const requireNone = (lines: readonly number[], remedy: string) => {
    if (lines.length === 0) return;
    throw refuse(`${lines.length > 1 ? "lines" : "line"} ${lines.join(", ")} of `, remedy);
  };
  const linesOf = (isMisread: (assignment: Assignment) => boolean) =>
    env.assignments.filter(isMisread).map(({ line }) => line);
  requireNone(linesOf((each) => !agrees(each)), advice);
  if (system !== "compose") return;
  // Compose takes `NAME: value`, and gives a bare `NAME` the value that it has on the host.
  requireNone(env.ignored, "write NAME=value, or begin a comment with #");
  requireNone(linesOf(({ text }) => env.hasCrlf && text.includes("\n")), "save it with LF");
}
