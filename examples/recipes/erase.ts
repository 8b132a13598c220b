// Erases the users who have closed their accounts, with their notes. A user goes last, so an interrupted call can be repeated.

import type { AgentClient } from "ovid/client";
import type note from "./note.ts";
import type user from "./user.ts";

/** @param closedBefore A time far enough back that no request of those users is still on its way. */
export async function eraseUsers(
  users: AgentClient<typeof user>,
  notes: AgentClient<typeof note>,
  closedBefore: number,
): Promise<void> {
  for (;;) {
    const closed = await users.list({ where: { closedAt: { lt: closedBefore } }, limit: 1 });
    const owner = closed.entities[0]?.key;
    if (owner === undefined) return;
    const { entities } = await notes.list({ where: { owner } });
    await Promise.all(
      entities.map(({ key }) => notes.ask({ type: "save", note: key, contents: null })),
    );
    if (entities.length === 0) await users.ask({ type: "erase", user: owner });
  }
}
