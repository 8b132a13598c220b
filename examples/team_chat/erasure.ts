// Erases a user: the login, each message and reaction, and the runs that may have read them.

import { defineWorkflow, type FlowOf } from "ovid";
import { z } from "zod";
import assistants from "./assistant.ts";
import channels from "./channel.ts";
import { user } from "./channel_part.ts";
import digests from "./digest.ts";
import users from "./user.ts";

const calls = { users, channels, assistants, digests };

export default defineWorkflow({
  type: "erasure",
  input: z.object({ user }),
  output: z.null(),
  fromClients: ["start"],
  calls,
  *run(flow, { user }) {
    const joined = (yield* flow.ask("users", { type: "erase", user })).channels;
    // After its ban, no post or join that is still on its way has an effect.
    yield* flow.all(joined.map((channel) => flow.ask("channels", { type: "ban", channel, user })));
    const { rows } = yield* flow.list("channels", { rows: "messages", where: { people: user } });
    yield* flow.all(
      rows.map(({ key, id }) =>
        flow.ask("channels", { type: "forget", channel: key, user, id: Number(id) })
      ),
    );
    // The restart also drops this run's copy of the messages.
    if (rows.length > 0) return yield* flow.restart({ user });
    let after: string | undefined;
    do {
      const page = yield* flow.list("assistants", { where: { channel: { in: joined } }, after });
      yield* flow.all(page.entities.map(({ key }) => deleteRun(flow, "assistants", key)));
      after = page.next;
    } while (after !== undefined);
    yield* deleteRun(flow, "digests", user);
    return null;
  },
});

function* deleteRun(
  flow: FlowOf<{ calls: typeof calls }>,
  agent: "assistants" | "digests",
  key: string,
) {
  yield* flow.ask(agent, { type: "cancel", key });
  yield* flow.ask(agent, { type: "result", key });
  yield* flow.ask(agent, { type: "workflow.delete", key });
}
