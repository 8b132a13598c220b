// The entries for links that are cut or clogged, and for boxes that are paused or slow.

import { describeEvent, isLink, type LinkEvent } from "../../world/event.ts";
import { isSameLinkChange } from "../diagram/layout.ts";
import { linksText } from "../diagram/mermaid.ts";
import type { StoryEntry } from "./entry.ts";
import type { Log } from "./log.ts";

/** Records outages in the log. The same change to several links at once is one entry. */
export function recordOutages(log: Log): void {
  let latest: { readonly entry: StoryEntry; readonly links: LinkEvent[] } | undefined;
  log.world.observe((event) => {
    if (["pause", "resume", "slow"].includes(event.kind)) log.add("outage", describeEvent(event));
    if (!isLink(event)) return;
    if (latest === undefined || !isSameLinkChange(latest.links[0], event)) {
      latest = { entry: log.add("outage", ""), links: [] };
    }
    latest.links.push(event);
    latest.entry.head = `links ${linksText(latest.links)}`;
  });
}
