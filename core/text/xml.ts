// Builds XML, for pictures in SVG and for reports.

/** Text for XML: what XML cannot hold at all becomes a replacement character. */
export function escapeXml(text: string): string {
  return text
    // deno-lint-ignore no-control-regex
    .replaceAll(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]|\p{Surrogate}/gu, "\ufffd")
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}

/** What an element says of itself; undefined attributes are left out. */
export type Attributes = { readonly [name: string]: string | number | undefined };

/** An element. Its content is XML: pass texts through {@linkcode escapeXml}. */
export function element(name: string, attributes: Attributes, ...content: string[]): string {
  const told = Object.entries(attributes).map(([key, value]) =>
    value === undefined ? "" : ` ${key}="${escapeXml(String(value))}"`
  );
  const start = `<${name}${told.join("")}`;
  return content.length === 0 ? `${start}/>` : `${start}>${content.join("")}</${name}>`;
}

/** A picture on white: a document in SVG with this title. `more` are attributes for all that is in it. */
export function svgPicture(
  title: string,
  { width, height, ...more }: Attributes & { readonly width: number; readonly height: number },
  parts: readonly string[],
): string {
  const attributes = {
    xmlns: "http://www.w3.org/2000/svg",
    width,
    height,
    viewBox: `0 0 ${width} ${height}`,
    "font-family": "ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace",
    ...more,
  };
  const background = element("rect", { width, height, fill: "#ffffff" });
  const lines = [element("title", {}, escapeXml(title)), background, ...parts];
  return `${element("svg", attributes, `\n${lines.join("\n")}\n`)}\n`;
}
