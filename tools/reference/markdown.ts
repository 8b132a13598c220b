// The Markdown that the references are made of. `deno fmt` aligns it afterwards.

/** A table. Cells may have bars and line feeds. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const cell = (text: string) => text.replaceAll("|", "\\|").replaceAll(/\s*\n\s*/g, " ");
  return [head, head.map(() => "---"), ...rows]
    .map((row) => `| ${row.map(cell).join(" | ")} |`)
    .join("\n");
}

/** Text that is shown as it is. */
export function verbatim(text: string): string {
  return ["```text", text.trimEnd(), "```"].join("\n");
}
