// Mails a user, once a day, what is unread. The key of a run is the user.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import channels from "./channel.ts";
import { dayMs, user, workspaceOf } from "./channel_part.ts";

/** The options of the one list that gives a user's unread messages in all channels. */
export const summariesOf = (user: string) =>
  ({
    where: { workspace: workspaceOf(user) },
    limit: 1000,
    ask: { type: "summary", user },
  }) as const;

export default defineWorkflow({
  type: "digest",
  input: z.object({ user }),
  output: z.never(),
  calls: { channels },
  activities: {
    mail: { input: z.object({ user, unread: z.int() }), output: z.null(), perSecond: 50 },
  },
  *run(flow, { user }) {
    yield* flow.sleep(dayMs - flow.wallNow % dayMs);
    const { entities } = yield* flow.list("channels", summariesOf(user));
    const unread = entities.reduce((sum, { answer }) => sum + answer.unread, 0);
    if (unread > 0) yield* flow.run("mail", { user, unread });
    return yield* flow.restart({ user });
  },
});
