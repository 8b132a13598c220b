// Keeps the keyboard focus in place when the focused element is removed or disabled. A browser drops
// it to the body, and any poll or action may remove a row or a button, so one observer serves all views.

/// <reference lib="dom" />

/** The element that has had the focus, and then its ancestors at that time. */
type Trail = readonly HTMLElement[];

/**
 * A lost focus goes to the control with the same `data-subject`, or else to the nearest ancestor
 * that is left. It never goes to a neighbour, where a second Enter would act on other work.
 */
export function keepFocus(): void {
  let latest: Trail = [];
  /** The last trail outside of dialogs and notices, to which the focus returns from those. */
  let inPage: Trail = [];
  addEventListener("focusin", (event) => {
    latest = event.composedPath().filter((each) => each instanceof HTMLElement)
      .filter((each) => !each.matches("html, body, .notice"));
    if (!latest[0]?.closest("dialog, .notice")) inPage = latest;
  });
  new MutationObserver(() => {
    const [focused] = latest;
    if (focused === undefined || isUsable(focused)) return;
    if (document.activeElement !== document.body && document.activeElement !== focused) return;
    const next = [latest, inPage].flatMap(withSuccessor).find(isUsable);
    if (next !== undefined) focus(next);
  }).observe(document.body, { subtree: true, childList: true, attributeFilter: ["disabled"] });
}

const isUsable = (element: HTMLElement): boolean =>
  element.isConnected && !element.matches(":disabled, dialog:not([open]), dialog:not([open]) *");

function withSuccessor(trail: Trail): Trail {
  const subject = trail[0]?.dataset.subject;
  if (subject === undefined) return trail;
  const all = Array.from(document.querySelectorAll<HTMLElement>("[data-subject]"));
  return trail.toSpliced(1, 0, ...all.filter(({ dataset }) => dataset.subject === subject));
}

function focus(element: HTMLElement): void {
  const isControl = element.tabIndex >= 0;
  if (!isControl) element.tabIndex = -1;
  element.focus({ preventScroll: !isControl });
}
