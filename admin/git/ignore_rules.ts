// Adds rules to the .gitignore of a folder. That file may be the user's own, so its text stays, and rules are appended.

import { join, resolve } from "@std/path";
import { unlessThrown } from "../../core/error.ts";
import { withoutByteOrderMark } from "../../core/text/byte_order_mark.ts";
import { exists, foldersAbove, isLink, textIfThere } from "../../box/if_there.ts";

export const ignoreFileName = ".gitignore";

const heading = "# Ovid's data and secrets.";

/** The rule for the file or folder `name` beside a .gitignore, and for nothing else. */
export function ruleFor(name: string): string {
  return `/${name.replaceAll(/[\\*?[]| $/g, "\\$&")}`;
}

/**
 * Appends those rules that the .gitignore of `folder` lacks, unless the user has negated exactly them with `!`. Nothing is synced:
 * the next call replaces the rules that a loss of power has taken.
 *
 * @returns False if the rules cannot be written, as in a folder that is missing or read-only, or on a full disk.
 */
export function addIgnoreRules(folder: string, rules: readonly string[]): boolean {
  const path = join(folder, ignoreFileName);
  // Git does not follow such a link.
  if (isLink(path)) return false;
  return unlessThrown(() => {
    const text = withoutByteOrderMark(textIfThere(path) ?? "");
    const lines = text.split(/\r?\n/);
    // The last line that matches decides. So a rule is certain to hold only below the last exception, whatever that matches.
    const certain = lines.slice(lines.findLastIndex((line) => line.startsWith("!")) + 1);
    const has = (rule: string): boolean =>
      certain.includes("*") || certain.includes(rule) ||
      (rule !== "*" && (lines.includes(`!${rule}`) || lines.includes(`!${rule.slice(1)}`)));
    const missing = rules.filter((rule) => !has(rule));
    if (missing.length === 0) return true;
    const added = [
      ...lines.at(-1) === "" ? [] : [""],
      ...lines.includes(heading) ? [] : [heading],
      ...missing,
      "",
    ];
    Deno.writeTextFileSync(path, added.join(text.includes("\r\n") ? "\r\n" : "\n"), {
      append: true,
    });
    return true;
  }) ?? false;
}

/** Whether a file is in the working tree of a git repository. */
export function isInRepository(file: string): boolean {
  return foldersAbove(resolve(file))
    .some((folder) => unlessThrown(() => exists(join(folder, ".git"))));
}
