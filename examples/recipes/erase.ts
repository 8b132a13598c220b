// Erases the users who have closed their accounts, with their drafts and notes. Each round removes a page of drafts or one user, and restarts.

import { defineWorkflow, type FlowOf } from "ovid";
import { z } from "zod";
import drafts from "./draft.ts";
import notes from "./note.ts";
import users from "./user.ts";

const calls = { users, notes, drafts };

type Flow = FlowOf<{ calls: typeof calls }>;

export default defineWorkflow({
  type: "erase",
  // A time far enough back that no request of those users is still on its way.
  input: z.object({ closedBefore: z.number() }),
  output: z.null(),
  calls,
  *run(flow, input) {
    const where = { closedAt: { lt: input.closedBefore } };
    const [user] = (yield* flow.list("users", { where, limit: 1 })).entities;
    if (user === undefined) return null;
    yield* eraseSome(flow, user.key);
    return yield* flow.restart(input);
  },
});

/** Drafts go first, since they make notes. The user goes last, so that the next round finds the rest. */
function* eraseSome(flow: Flow, owner: string) {
  const { entities: runs } = yield* flow.list("drafts", { where: { owner } });
  if (runs.length > 0) return yield* flow.all(runs.map(({ key }) => deleteDraft(flow, key)));
  yield* flow.ask("notes", { type: "erase", owner });
  yield* flow.ask("users", { type: "erase", user: owner });
}

function* deleteDraft(flow: Flow, key: string) {
  yield* flow.ask("drafts", { type: "cancel", key });
  yield* flow.ask("drafts", { type: "result", key });
  yield* flow.ask("drafts", { type: "workflow.delete", key });
}
