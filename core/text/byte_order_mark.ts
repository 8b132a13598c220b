// Editors on Windows may begin a file with a byte order mark, which parsers of JSON refuse.

/** The text without its leading byte order mark. RFC 8259, section 8.1, lets a parser ignore one. */
export function withoutByteOrderMark(text: string): string {
  return text.startsWith("\ufeff") ? text.slice(1) : text;
}
