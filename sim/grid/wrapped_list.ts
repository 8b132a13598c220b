// Wraps a list of names for the advice at the end of a summary.

/** A summary indents each line by two columns, which makes 100. */
const columnsMax = 98;

/** A title and its items, on as many lines as they need; no line if there are no items. */
export function wrappedList(title: string, items: readonly string[]): string[] {
  if (items.length === 0) return [];
  const lines: string[] = [];
  let line = title;
  for (const [index, item] of items.entries()) {
    const text = index === items.length - 1 ? item : `${item},`;
    if (line.length + 1 + text.length <= columnsMax) line += ` ${text}`;
    else {
      lines.push(line);
      line = `  ${text}`;
    }
  }
  return [...lines, line];
}
