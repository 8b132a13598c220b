// Keeps other people's text from acting on a terminal or a log. XML has its own escape, in xml.ts.

/** What a terminal obeys or hides. A joiner or tag after a letter outside ASCII belongs to a word or an emoji. */
const unprintable =
  /(?!(?<=\P{ASCII})[\u200c\u200d\u{e0020}-\u{e007f}])[\p{Cc}\p{Cf}\u2028\u2029]/gu;

/** The escape of a character as JSON writes it, so that an escaped JSON text keeps its value. */
function escapeOf(character: string): string {
  if (character === "\n") return "\\n";
  if (character === "\r") return "\\r";
  if (character === "\t") return "\\t";
  return character.split("").map(unicodeEscape).join("");
}

/** One UTF-16 code unit as an escape such as `\u001b`. */
export function unicodeEscape(unit: string): string {
  return `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** A text on one line, with escapes such as `\n` and `\u001b` for what a terminal would obey or hide. */
export function printable(text: string): string {
  return text.replace(unprintable, escapeOf);
}

/** Like {@linkcode printable}, but keeps line feeds and tabs. */
export function printableLines(text: string): string {
  // This test takes a fraction of the time of the search below.
  if (!/[^\t\n -~]/.test(text)) return text;
  return text.replace(
    unprintable,
    (sign) => sign === "\n" || sign === "\t" ? sign : escapeOf(sign),
  );
}

/**
 * Like {@linkcode printableLines}, for one entry of a log or a report. Further lines begin with
 * `indent`, so none passes for an entry.
 */
export function printableEntry(text: string, indent: string = "    "): string {
  return printableLines(text).replaceAll("\n", `\n${indent}`);
}
