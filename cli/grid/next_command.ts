// The commands that an output suggests. They can be pasted into a shell, whatever a key or an id
// contains.

import { shellLiteral } from "../../core/text/wording.ts";
import { printable } from "../../core/text/escape.ts";
import { givenFlags, type ParsedArguments } from "../shell/command.ts";

/**
 * A text as one word of a shell. What a terminal would obey or hide is written as bytes, within
 * `$'...'`.
 */
export function pastable(text: string): string {
  if (printable(text) === text) return shellLiteral(text);
  const bytesOf = (sign: string) =>
    Array.from(new TextEncoder().encode(sign), (byte) => `\\${byte.toString(8).padStart(3, "0")}`)
      .join("");
  return `$'${text.replace(/[^ -~]|['\\!]/gu, bytesOf)}'`;
}

/** Another command for the grid of `call`, which reaches its boxes in the same way. */
export function nextCommand(
  call: ParsedArguments,
  name: string,
  operands: readonly string[],
  flags: readonly string[] = [],
): string {
  const kept = repeatFlags(call, ["port-offset", "at", "identity", "plugins", "insecure"]);
  const all = [...flags, ...kept];
  const given = [...call.operands.slice(0, 1), ...operands];
  const words = given.some((word) => word.startsWith("-"))
    ? [...all, "--", ...given]
    : [...given, ...all];
  return ["ovid", name, ...words].map(pastable).join(" ");
}

/** The words that give another command those of `flags` that `call` has, with their values. */
export function repeatFlags(call: ParsedArguments, flags: readonly string[]): string[] {
  return givenFlags(call, flags).flatMap((flag) =>
    call.has(flag) ? `--${flag}` : call.values(flag).flatMap((value) => [`--${flag}`, value])
  );
}
