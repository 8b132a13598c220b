// Finds the labels of a page that cover each other, by the rectangles that the browser has given them.

/// <reference lib="dom" />
/// <reference lib="dom.iterable" />

import { assertEquals } from "@std/assert";
import type { Page } from "playwright-core";

/** Runs in the page. Every piece of text counts as a label, and so does each box on the stage, with its frame. */
function findOverlaps(): string[] {
  interface Label {
    readonly element: Element;
    readonly node: Node;
    readonly edges: { left: number; right: number; top: number; bottom: number };
  }
  const labels: Label[] = [];
  const add = (element: Element, node: Node, { left, right, top, bottom }: DOMRect) => {
    const edges = { left, right, top, bottom };
    // What is scrolled out of its frame covers nothing.
    for (let frame: Element | null = element; frame !== null; frame = frame.parentElement) {
      if (getComputedStyle(frame).overflow === "visible") continue;
      const cut = frame.getBoundingClientRect();
      [edges.left, edges.top] = [Math.max(edges.left, cut.left), Math.max(edges.top, cut.top)];
      edges.right = Math.min(edges.right, cut.right);
      edges.bottom = Math.min(edges.bottom, cut.bottom);
    }
    labels.push({ element, node, edges });
  };
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let node; (node = texts.nextNode());) {
    const element = node.parentElement;
    if (!element?.checkVisibility() || node.textContent?.trim() === "") continue;
    const range = document.createRange();
    range.selectNodeContents(node);
    for (const line of range.getClientRects()) add(element, node, line);
  }
  for (const box of document.querySelectorAll(".box")) add(box, box, box.getBoundingClientRect());
  // The controls stay in sight, and the page scrolls behind them.
  const floats = ({ element }: Label) => element.closest("nav") !== null;
  const overlap = ({ edges: a }: Label, { edges: b }: Label) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;
  return labels.flatMap((a, index) =>
    labels.slice(index + 1).filter((b) =>
      overlap(a, b) && !b.node.contains(a.node) && floats(a) === floats(b)
    ).map((b) => `${a.node.textContent} | ${b.node.textContent}`)
  );
}

/** The pairs of labels that overlap. */
export const overlapsOn = (page: Page): Promise<string[]> => page.evaluate(findOverlaps);

/** Asserts for a desktop and a phone that no labels overlap, no lanes or buttons share a name, and the page is not too wide. */
export async function assertReadable(page: Page, what: string): Promise<void> {
  for (const [width, height] of [[390, 844], [1280, 720]] as const) {
    await page.setViewportSize({ width, height });
    // The page draws itself anew before the next frame.
    await page.evaluate(() => new Promise(requestAnimationFrame));
    const where = `${what}, ${width} pixels wide`;
    assertEquals(await overlapsOn(page), [], where);
    assertEquals(await page.evaluate(() => document.documentElement.scrollWidth), width, where);
  }
  for (const selector of [".labels span", "button:not(ol button)"]) {
    const names = await page.locator(selector).allTextContents();
    assertEquals(names, [...new Set(names)], what);
  }
}
