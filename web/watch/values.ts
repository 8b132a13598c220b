// A run's values, such as a step's result. Each shows as one line, and is fetched in full when it
// is unfolded.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { useEffect, useState } from "preact/hooks";
import { messageOf } from "../../core/error.ts";
import type { EntityView, Preview } from "../../core/messages/inspection.ts";
import { printableLines } from "../../core/text/escape.ts";
import { button } from "../viewer/view.ts";
import { ask } from "./ask.ts";
import { formatNumber, quiet, userText } from "./elements.ts";

/** How many characters of a value are shown. A browser can take seconds to lay out a long line. */
export const shownLengthMax = 10_000;

type ValueProps = { readonly agent: string; readonly entity: string; readonly id: string };

/** One foldable line for each value in `ids` that the entity has. */
export function valueLines(agent: string, view: EntityView, ids: string[]): ComponentChild {
  return ids.map((id) => {
    const preview = view.previews?.[id];
    return preview && h(FoldedValue, { key: id, agent, entity: view.key, id, preview });
  });
}

function FoldedValue({ preview, ...props }: ValueProps & { preview: Preview }): ComponentChild {
  const [isOpen, setOpen] = useState(false);
  const { text, isCut } = preview;
  return h(
    "details",
    { class: "value", onToggle: ({ newState }: ToggleEvent) => setOpen(newState === "open") },
    h(
      "summary",
      null,
      h("span", { class: "quiet" }, props.id.split(".").at(-1), " "),
      userText(isCut ? `${text}…` : text, Infinity),
    ),
    isOpen && h(WholeValue, { key: text, ...props }),
  );
}

function WholeValue({ agent, entity, id }: ValueProps): ComponentChild {
  const [{ json, problem }, setFound] = useState<{ json?: string; problem?: string }>({});
  function load(): void {
    ask({ type: "entity", agent, key: entity, value: id }).then(
      ({ value }) =>
        setFound(
          value === undefined
            ? { problem: "This value is no longer available." }
            : { json: JSON.stringify(value, null, 2) },
        ),
      (error) => setFound({ problem: messageOf(error) }),
    );
  }
  useEffect(load, [agent, entity, id]);
  if (problem !== undefined) return h("p", { class: "note failed" }, userText(problem, 2000));
  if (json === undefined) return quiet("Loading…");
  return [
    h("pre", { tabIndex: 0 }, printableLines(json.slice(0, shownLengthMax))),
    id === "progress" && button("Refresh", load),
    json.length > shownLengthMax && quiet(
      `These are the first ${formatNumber(shownLengthMax)} of `,
      `${formatNumber(json.length)} characters. `,
      button("Download all", () => download(`${id}.json`, json)),
    ),
  ];
}

function download(name: string, json: string): void {
  const href = URL.createObjectURL(new Blob([json], { type: "application/json" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  URL.revokeObjectURL(href);
}
