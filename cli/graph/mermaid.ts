// Draws a grid as a Mermaid flowchart: text that web pages and editors render themselves.

import { drawnName } from "./svg.ts";
import { detailsOf, type GraphLink, type GridGraph } from "./model.ts";

/** A grid as a Mermaid flowchart. Equal graphs give equal text. */
export function graphMermaid(graph: GridGraph): string {
  const lines = ["flowchart LR"];
  const names = new Map<string, string>();
  for (const [index, { box, agents }] of graph.boxes.entries()) {
    lines.push(`  subgraph box${index}["${quoted(box)}"]`);
    for (const agent of agents) {
      const name = `agent${names.size}`;
      names.set(agent.id, name);
      const details = detailsOf(agent).map(quoted).join("<br/>");
      lines.push(`    ${name}["<b>${quoted(agent.id)}</b><br/>${details}"]`);
    }
    lines.push("  end");
  }
  for (const [index, { name, label }] of graph.hubs.entries()) {
    names.set(name, `hub${index}`);
    lines.push(`  hub${index}(("${quoted(label)}"))`);
  }
  const hubs = new Set(graph.hubs.map(({ name }) => name));
  for (const link of graph.links) {
    const [left, arrow, right] = arrowOf(link, hubs);
    const text = describeLink(link);
    const label = text === "" ? "" : `|"${quoted(text)}"|`;
    lines.push(`  ${names.get(left)} ${arrow}${label} ${names.get(right)}`);
  }
  return `${lines.join("\n")}\n`;
}

// Only agents get arrowheads, and an arrow with one head has it on the right.
function arrowOf(link: GraphLink, hubs: ReadonlySet<string>): [string, string, string] {
  const { kind, from, to, back } = link;
  const heads = [back !== undefined && !hubs.has(from), !hubs.has(to)];
  const dashed = kind === "attrs";
  if (!heads[0] && !heads[1]) return [from, dashed ? "-.-" : "---", to];
  if (heads[0] && heads[1]) return [from, dashed ? "<-.->" : "<-->", to];
  const arrow = dashed ? "-.->" : "-->";
  return heads[1] ? [from, arrow, to] : [to, arrow, from];
}

function describeLink({ label, back = label }: GraphLink): string {
  return label === back ? label : `${label} / ${back}`;
}

/**
 * Text in double quotes. Characters with a meaning in Mermaid or HTML become Mermaid's own
 * entities.
 */
function quoted(text: string): string {
  return drawnName(text).replaceAll(
    /[#;<>&"`\\\p{Cc}\p{Surrogate}]/gu,
    (character) => `#${character.codePointAt(0) ?? 0};`,
  );
}
