import { OperationError, type ScriptedContext } from "ovid/sim";
import assistants from "../assistant.ts";
import channels from "../channel.ts";
import erasures from "../erasure.ts";
import users from "../user.ts";

export const agents = { users, channels, assistants, erasures };

/** Registers a scripted client, and joins the channel that all of them share. */
export function* enter(client: ScriptedContext<typeof agents>) {
  const me = { channel: "sim/room", user: `sim/${client.name}` };
  const login = { by: "sim/boss", email: `${client.name}@example.com`, tokenHash: "0" };
  try {
    yield* client.ask("users", { type: "register", user: me.user, ...login });
  } catch (error) {
    // A generated client may have taken the address. The channel then refuses this client.
    if (!(error instanceof OperationError && error.code === "taken")) throw error;
  }
  yield* client.ask("users", { type: "join", ...me, by: me.user, isPrivate: false });
  return me;
}
