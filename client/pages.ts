// Fills a page. An agent ends one early if it has read enough for one step, or a message is full.

import { type Page, pageLimits, type Paging } from "../core/messages/inspection.ts";

export async function fillPage<Item>(
  { limit = pageLimits.usual, after }: Paging,
  ask: (paging: Paging) => Promise<Page<Item>>,
): Promise<Page<Item>> {
  const items: Item[] = [];
  do {
    const page = await ask({ limit: items.length === 0 ? limit : limit - items.length, after });
    items.push(...page.items);
    after = page.next;
  } while (after !== undefined && items.length < limit);
  return { items, ...after !== undefined && { next: after } };
}
