// Finds the lines of `.env` that work locally, but that Compose, kubectl or systemd would read
// differently. Each of them has its own parser.

import { readEnvFile } from "../grid/env_file.ts";
import type { Assignment } from "../grid/env_syntax.ts";

interface Reader {
  readonly program: string;
  readonly advice: string;
  /** Whether the program is sure to read the same value as Ovid. */
  agrees(assignment: Assignment): boolean;
}

const afterName = (text: string) => text.slice(text.indexOf("=") + 1).trim();

const readers: Readonly<Record<string, Reader>> = {
  compose: {
    program: "Compose",
    advice: "put single quotes around a value with $, # or \\",
    agrees: ({ text }) =>
      /^('[^']*'|"([^"$\\]|\\n)*"|(?!["'`])[^$#]*)( +#.*)?$/.test(afterName(text)),
  },
  kubernetes: {
    program: "kubectl",
    advice: "write NAME=value without export, quotes, padding or a comment",
    agrees: ({ text, name, value }) => text === `${name}=${value}`,
  },
  systemd: {
    program: "systemd",
    advice: "write NAME='value' without export or a comment",
    agrees: ({ text }) =>
      /^\w+\s*=/.test(text) && /^('[^']*'|"[^"\\]*"|(?!["'`])[^\\#]*)$/.test(afterName(text)),
  },
};

/** A warning about the `.env` of a grid that is exported to `system`, if it needs one. */
export function envWarning(system: string, gridFile: string): string | undefined {
  const reader = readers[system];
  const env = readEnvFile(gridFile);
  if (reader === undefined || env === undefined) return undefined;
  const start = `${env.file}: ${reader.program} may misread`;
  if (env.isConverted) return `${start} it; save it as UTF-8 with LF or CRLF`;
  const lines = env.assignments.filter((each) => !reader.agrees(each)).map(({ line }) => line);
  if (lines.length === 0) return undefined;
  return `${start} ${lines.length > 1 ? "lines" : "line"} ${lines.join(", ")}; ${reader.advice}`;
}
