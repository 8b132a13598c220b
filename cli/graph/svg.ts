// Draws a grid as an SVG document in black and white, for the screen, for print, or for a paper.

import { escapeXml } from "../../core/text/xml.ts";
import { detailsOf, type GraphAgent, type GraphLink, type GridGraph } from "./model.ts";
import type { ElkExtendedEdge, ElkNode, ElkPoint } from "elkjs";
import { shorten } from "../../sim/report/diagram/mermaid.ts";

/** A rectangle, from the upper left corner of the picture. */
export interface Rectangle {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** A link and its path: its corners from end to end, and the places of its labels. */
export interface DrawnLink {
  readonly link: GraphLink;
  readonly points: readonly ElkPoint[];
  readonly labels: readonly { readonly text: string; readonly area: Rectangle }[];
}

export interface GraphLayout {
  readonly width: number;
  readonly height: number;
  /** The area of each box, agent and hub, keyed by {@linkcode nodeName}. */
  readonly areas: ReadonlyMap<string, Rectangle>;
  readonly links: readonly DrawnLink[];
}

export const fontSizes = { agent: 13, type: 11, box: 11, label: 10 } as const;

/** The height of an agent with one line below its name, and of each such line. */
const agentHeight = 40;
const detailHeight = 15;
/** The offset between the stacked frames of a replicated agent. */
const stackOffset = 3;
const endHeight = 8;
const labelledEndHeight = 18;
const agentWidthMin = 56;
const boxPadding = 14;
/** A hub is drawn as a bar of this thickness; its length depends on the number of its links. */
const hubWidth = 5;
const hubHeightOfLink = 12;
const kinkMax = 2;
/** Longer names are cut; viewers show the full name as a tooltip. */
const nameColumnsMax = 32;

/** A name as it is drawn, perhaps shortened. */
export function drawnName(name: string): string {
  return shorten(name, nameColumnsMax);
}

/**
 * A node's id in the layout. It includes the kind, since an agent may have the same name as a box.
 */
export function nodeName(kind: "box" | "agent" | "hub", name: string): string {
  return `${kind} ${name}`;
}

// The width of characters relative to the font size, in the widest common sans-serif fonts, DejaVu
// Sans and Verdana.
const widths: readonly (readonly [characters: RegExp, width: number])[] = [
  [/[\u{1100}-\u{10ffff}]/u, 1.28],
  [/[mwMW@%]/, 1.08],
  [/[^\x20-\x40\x5b-\x7f]/, 0.82],
  [/./su, 0.64],
];
/** How much wider bold characters are. */
export const boldStretch = 1.12;

/** An upper bound for the width of a text. */
export function textWidth(text: string, size: number): number {
  const widthOf = (character: string) => widths.find(([each]) => each.test(character))?.[1] ?? 0;
  return Math.ceil(Array.from(text, widthOf).reduce((sum, width) => sum + width, 0) * size);
}

const rootOptions = {
  "elk.algorithm": "layered",
  "elk.direction": "RIGHT",
  "elk.hierarchyHandling": "INCLUDE_CHILDREN",
  "elk.edgeRouting": "ORTHOGONAL",
  "elk.json.shapeCoords": "ROOT",
  "elk.json.edgeCoords": "ROOT",
  "elk.padding": "[top=16,left=16,bottom=16,right=16]",
  "elk.spacing.nodeNode": "22",
  "elk.spacing.edgeNode": "14",
  "elk.spacing.edgeEdge": "10",
  "elk.spacing.edgeLabel": "3",
  "elk.layered.spacing.nodeNodeBetweenLayers": "36",
  "elk.layered.spacing.edgeNodeBetweenLayers": "16",
  "elk.layered.spacing.edgeEdgeBetweenLayers": "10",
  "elk.layered.nodePlacement.strategy": "NETWORK_SIMPLEX",
  "elk.layered.considerModelOrder.strategy": "NODES_AND_EDGES",
  "elk.layered.thoroughness": "20",
};

/** The size limits of a picture. Up to these, the layout takes a few seconds. */
export const pictureLimits = { agents: 1000, boxes: 100, arrows: 500 } as const;

/** Why a graph is too large for a picture; undefined if it is not. */
export function tooLargeToDraw({ boxes, links }: GridGraph): string | undefined {
  const agents = boxes.reduce((sum, box) => sum + box.agents.length, 0);
  const sizes = { agents, boxes: boxes.length, arrows: links.length };
  for (const part of ["agents", "boxes", "arrows"] as const) {
    if (sizes[part] <= pictureLimits[part]) continue;
    return `it has ${sizes[part]} ${part}, and an SVG shows at most ${pictureLimits[part]}`;
  }
}

/** With more links than this, the careful layout takes seconds, and soon minutes. */
const carefulLinksMax = 60;

const quickOptions = {
  ...rootOptions,
  "elk.layered.nodePlacement.strategy": "BRANDES_KOEPF",
  "elk.layered.considerModelOrder.strategy": "NONE",
  "elk.layered.thoroughness": "1",
};

/** Lays out the picture. The same graph gives the same picture. */
export async function layOutGraph(graph: GridGraph): Promise<GraphLayout> {
  const root: ElkNode = {
    id: "grid",
    layoutOptions: graph.links.length > carefulLinksMax ? quickOptions : rootOptions,
    children: [
      ...graph.boxes.map(({ box, agents }): ElkNode => ({
        id: nodeName("box", box),
        layoutOptions: {
          "elk.padding": `[top=30,left=${boxPadding},bottom=14,right=${boxPadding}]`,
        },
        children: [
          ...agents.map((agent) => ({
            id: nodeName("agent", agent.id),
            width: widthOf(agent, box),
            height: heightOf(graph, agent),
          })),
          ...hubNodes(graph, box),
        ],
      })),
      ...hubNodes(graph, undefined),
    ],
    edges: graph.links.map((link, index) => edgeOf(graph, link, index)),
  };
  // Imported lazily, since elkjs is large and no other command needs it.
  const { default: Elk } = await import("elkjs");
  const laid = await new Elk.default().layout(root);
  const nodes = nodesIn(laid);
  const areas = new Map(nodes.map((node) => [node.id, areaOf(node)]));
  const byId = new Map(nodes.flatMap(({ edges = [] }) => edges).map((edge) => [edge.id, edge]));
  const links = graph.links.flatMap((link, index) => drawn(link, byId.get(`link ${index}`)));
  return { width: laid.width ?? 0, height: laid.height ?? 0, areas, links };
}

// An agent's width fits its own text, and also makes its box wide enough for the box's name.
function widthOf(agent: GraphAgent, box: string): number {
  const wide = Math.max(
    textWidth(drawnName(agent.id), fontSizes.agent * boldStretch),
    ...detailsOf(agent).map((line) => textWidth(drawnName(line), fontSizes.type)),
  ) + 16 + depthOf(agent);
  return Math.max(agentWidthMin, wide, textWidth(box, fontSizes.box) - boxPadding);
}

/** The extra width and height that the stacked frames of a replicated agent take. */
const depthOf = ({ replicas }: GraphAgent) => replicas === undefined ? 0 : 2 * stackOffset;

// An agent's height fits its text and the ends of its links, which need more space if they have
// labels.
function heightOf({ links }: GridGraph, agent: GraphAgent): number {
  const { id } = agent;
  const written = agentHeight + (detailsOf(agent).length - 1) * detailHeight + depthOf(agent);
  const own = links.filter(({ from, to }) => from === id || to === id);
  const labelled = own.filter(({ label, back = label }) => back !== label);
  return Math.max(written, own.length * endHeight, (labelled.length + 1) * labelledEndHeight);
}

function hubNodes(graph: GridGraph, box: string | undefined): ElkNode[] {
  return graph.hubs.filter((hub) => hub.box === box).map(({ name, label }) => ({
    id: nodeName("hub", name),
    width: hubWidth,
    height: hubHeightOfLink *
      graph.links.filter(({ from, to }) => from === name || to === name).length,
    labels: [{
      text: label,
      width: textWidth(label, fontSizes.label),
      height: fontSizes.label + 2,
    }],
    layoutOptions: { "elk.nodeLabels.placement": "OUTSIDE V_TOP H_CENTER" },
  }));
}

function edgeOf(graph: GridGraph, link: GraphLink, index: number): ElkExtendedEdge {
  const end = (name: string) =>
    nodeName(graph.hubs.some((hub) => hub.name === name) ? "hub" : "agent", name);
  return {
    id: `link ${index}`,
    sources: [end(link.from)],
    targets: [end(link.to)],
    labels: labelsOf(link).map(({ text, placement }) => ({
      text: drawnName(text),
      width: textWidth(drawnName(text), fontSizes.label),
      height: fontSizes.label + 2,
      layoutOptions: { "elk.edgeLabels.placement": placement },
    })),
  };
}

// If the two directions have different labels, each label is where its direction starts.
function labelsOf({ label, back = label }: GraphLink) {
  const labels = label === back
    ? [{ text: label, placement: "CENTER" }]
    : [{ text: label, placement: "TAIL" }, { text: back, placement: "HEAD" }];
  return labels.filter(({ text }) => text !== "");
}

const nodesIn = (node: ElkNode): ElkNode[] => [node, ...(node.children ?? []).flatMap(nodesIn)];

function areaOf({ x = 0, y = 0, width = 0, height = 0 }: Partial<Rectangle> = {}): Rectangle {
  return { x, y, width, height };
}

function drawn(link: GraphLink, edge: ElkExtendedEdge | undefined): DrawnLink[] {
  const [section] = edge?.sections ?? [];
  if (section === undefined) return [];
  const points = straighten([section.startPoint, ...section.bendPoints ?? [], section.endPoint]);
  const labels = (edge?.labels ?? []).map(({ text = "", ...at }) => ({ text, area: areaOf(at) }));
  return [{ link, points, labels }];
}

// Rounding at the edges of boxes leaves kinks of a pixel in lines that should be straight.
function straighten(points: readonly ElkPoint[]): ElkPoint[] {
  const straight: ElkPoint[] = [];
  for (const { x, y } of points) {
    const last = straight.at(-1) ?? { x, y };
    const near = (a: number, b: number) => Math.abs(a - b) < kinkMax ? b : a;
    straight.push({ x: near(x, last.x), y: near(y, last.y) });
  }
  return straight;
}

const cornerRadius = 6;
const legendLineHeight = 16;

/** Draws a grid. Equal graphs give equal documents. */
export async function graphSvg(graph: GridGraph, title: string): Promise<string> {
  const layout = await layOutGraph(graph);
  const hubs = new Set(graph.hubs.map(({ name }) => name));
  const legend = legendOf(graph, layout.height);
  const width = Math.ceil(Math.max(layout.width, legend.width));
  const height = Math.ceil(layout.height) + legend.height;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" ` +
    `viewBox="0 0 ${width} ${height}" font-family="Helvetica, Arial, sans-serif" role="img">`,
    `<title>${escapeXml(title)}</title>`,
    // Arrowheads are drawn small, and turn with the line at both of its ends.
    `<defs><marker id="end" viewBox="0 0 8 8" refX="7.5" refY="4" markerWidth="8" markerHeight="8" ` +
    `orient="auto-start-reverse"><path d="M0,0.8 L8,4 L0,7.2 z"/></marker></defs>`,
    `<rect width="${width}" height="${height}" fill="#fff"/>`,
    ...graph.boxes.map(({ box }) => boxLines(box, layout)),
    ...layout.links.map((link) => linkLines(link, hubs)),
    ...graph.boxes.flatMap(({ agents }) => agents.map((agent) => agentLines(agent, layout))),
    ...graph.hubs.map((hub) => hubLines(hub, layout)),
    ...layout.links.map(labelLines),
    ...legend.lines,
    "</svg>\n",
  ].filter((line) => line !== "").join("\n");
}

function boxLines(box: string, layout: GraphLayout): string {
  const area = areaOf(layout.areas.get(nodeName("box", box)));
  return `<rect ${placeOf(area)} rx="${cornerRadius}" fill="#f2f2f2" stroke="#777"/>` +
    text(box, area.x + 10, area.y + 18, `font-size="${fontSizes.box}" fill="#333"`);
}

function agentLines(agent: GraphAgent, layout: GraphLayout): string {
  const { id, type } = agent;
  const area = areaOf(layout.areas.get(nodeName("agent", id)));
  const depth = depthOf(agent);
  const details = detailsOf(agent);
  const middle = `text-anchor="middle" font-size=`;
  const x = area.x + (area.width - depth) / 2;
  const y = area.y + (area.height + depth - (details.length - 1) * detailHeight) / 2 - 3;
  return `<g><title>${escapeXml(`${id}: ${type}`)}</title>${frames(area, depth)}` +
    text(drawnName(id), x, y, `${middle}"${fontSizes.agent}" font-weight="bold"`) +
    details.map((line, index) =>
      text(drawnName(line), x, y + (index + 1) * detailHeight, `${middle}"${fontSizes.type}"`)
    ).join("") + "</g>";
}

/** A frame, or a stack of them that fills the area. */
function frames({ x, y, width, height }: Rectangle, depth: number): string {
  return (depth === 0 ? [0] : [depth, depth / 2, 0]).map((behind) => {
    const area = {
      x: x + behind,
      y: y + depth - behind,
      width: width - depth,
      height: height - depth,
    };
    return `<rect ${placeOf(area)} rx="3" fill="#fff" stroke="#000"/>`;
  }).join("");
}

function hubLines({ name, label }: { name: string; label: string }, layout: GraphLayout): string {
  const area = areaOf(layout.areas.get(nodeName("hub", name)));
  const style = `text-anchor="middle" font-size="${fontSizes.label}"`;
  return `<rect ${placeOf(area)} rx="2"/>` +
    haloed(drawnName(label), area.x + area.width / 2, area.y - 5, style);
}

// Agents cannot send to a hub itself, so arrows that end in one have no heads there.
function linkLines({ link, points }: DrawnLink, hubs: ReadonlySet<string>): string {
  const way = points.map(({ x, y }, index) => `${index === 0 ? "M" : "L"}${round(x)},${round(y)}`);
  const end = hubs.has(link.to) ? "" : ' marker-end="url(#end)"';
  const start = link.back === undefined || hubs.has(link.from) ? "" : ' marker-start="url(#end)"';
  return `<path d="${way.join(" ")}" fill="none" stroke="#000"${dashes(link.kind)}${end}${start}/>`;
}

function dashes(kind: string): string {
  return kind === "attrs" ? ' stroke-dasharray="5 3"' : "";
}

function labelLines({ labels }: DrawnLink): string {
  const style = `text-anchor="middle" font-size="${fontSizes.label}"`;
  return labels.map(({ text: content, area: { x, y, width, height } }) =>
    haloed(content, x + width / 2, y + height - 3, style)
  ).join("");
}

// A white outline keeps text readable on top of a line.
function haloed(content: string, x: number, y: number, style: string): string {
  return text(content, x, y, `${style} stroke="#fff" stroke-width="3" paint-order="stroke"`);
}

/** The legend, unless there are only plain agents and routes. */
function legendOf(
  graph: GridGraph,
  top: number,
): { width: number; height: number; lines: string[] } {
  const kinds = new Set(graph.links.map(({ kind }) => kind));
  const hasStacks = graph.boxes.some(({ agents }) => agents.some((agent) => depthOf(agent) > 0));
  if (!kinds.has("attrs") && graph.hubs.length === 0 && !hasStacks) {
    return { width: 0, height: 0, lines: [] };
  }
  const stack = (x: number, y: number) => frames({ x: x + 4, y: y - 6, width: 24, height: 12 }, 4);
  const line = (kind: string) => (x: number, y: number) =>
    `<path d="M${x},${y} H${x + 32}" stroke="#000"${dashes(kind)} marker-end="url(#end)"/>`;
  const bar = (x: number, y: number) =>
    `<rect x="${x + 14}" y="${round(y - 6)}" width="5" height="12" rx="2"/>`;
  const entries: [draw: (x: number, y: number) => string, content: string][] = [];
  if (kinds.has("route")) {
    entries.push([line("route"), "Sends messages to this agent by a route"]);
  }
  if (kinds.has("attrs")) entries.push([line("attrs"), "Names this agent in its attrs"]);
  if (graph.hubs.length > 0) {
    entries.push([bar, "Every agent on this bar sends to every agent that it points to"]);
  }
  if (hasStacks) entries.push([stack, "Replicated: each of its boxes has a copy of its data"]);
  const lines = entries.map(([draw, content], index) => {
    const y = top + 6 + index * legendLineHeight;
    return draw(16, y) + text(content, 56, y + 3.5, `font-size="${fontSizes.label}" fill="#333"`);
  });
  const width = Math.max(...entries.map(([, content]) => textWidth(content, fontSizes.label))) + 66;
  return { width, height: entries.length * legendLineHeight + 6, lines };
}

function text(content: string, x: number, y: number, style: string): string {
  return `<text x="${round(x)}" y="${round(y)}" ${style}>${escapeXml(content)}</text>`;
}

function placeOf({ x, y, width, height }: Rectangle): string {
  return `x="${round(x)}" y="${round(y)}" width="${round(width)}" height="${round(height)}"`;
}

function round(number: number): string {
  return String(Math.round(number * 10) / 10);
}
