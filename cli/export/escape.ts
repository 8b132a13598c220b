// The one place where users' text is escaped for the files of `ovid export`. A name or a path must
// arrive as it is, and add no line, variable or specifier.

import { stringify } from "@std/yaml";
import { shellLiteral } from "../../core/text/wording.ts";

/** Characters that some parser of YAML or of systemd units rejects, or takes for a line break. */
const unsafe = /[\p{C}\u2028\u2029]/gu;

/** A command for people to copy. */
export function shellLine(words: readonly string[]): string {
  return words.map(shellLiteral).join(" ");
}

/** Comments for YAML or for a unit, one line each. */
export function comments(lines: readonly string[]): string {
  return lines.map((line) => `# ${line.replaceAll(unsafe, "?")}\n`).join("");
}

/** A YAML document. */
export function yaml(value: unknown): string {
  return stringify(value, { lineWidth: -1, useAnchors: false });
}

/** A compose file, in which a single dollar would start a variable. */
export function composeYaml(value: unknown): string {
  return yaml(value).replaceAll("$", "$$$$");
}

/**
 * A word of the command of a container or probe. Kubernetes replaces `$(NAME)` and `$$`, but leaves
 * `$1` and `${NAME}`.
 */
export function kubernetesWord(text: string): string {
  return text.replaceAll(/\$(?![\w{])/g, "$$$$");
}

/** The program in ExecStart, in which systemd replaces specifiers, but no variables. */
export function systemdProgram(text: string): string {
  const bytes = (sign: string) => Array.from(new TextEncoder().encode(sign), hexEscape).join("");
  return `"${text.replaceAll(/[\\"]/g, "\\$&").replaceAll("%", "%%").replaceAll(unsafe, bytes)}"`;
}

/** An argument in ExecStart. */
export function systemdWord(text: string): string {
  return systemdProgram(text).replaceAll("$", "$$$$");
}

/**
 * Escapes the path in EnvironmentFile, which takes no quotes. The path is a glob, so `?` replaces
 * characters that cannot be written.
 */
export function systemdPattern(path: string): string {
  return path.replaceAll(/[\\*?[\]{}]/g, "\\$&").replaceAll("%", "%%").replaceAll(unsafe, "?");
}

/** The name of an instance, as `systemd-escape` writes that of an address. */
export function systemdInstance(address: string): string {
  return address.replaceAll(/[^\w:.]/g, (sign) => hexEscape(sign.charCodeAt(0)));
}

function hexEscape(byte: number): string {
  return `\\x${byte.toString(16).padStart(2, "0")}`;
}
