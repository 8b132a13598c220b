// A scripted client: it signs up, reads its mail, and confirms at once or too late.

import { defineScriptedClient, OperationError } from "ovid/sim";
import account, { lapseMs } from "./account.ts";
import mailer from "./mailer.ts";

export default defineScriptedClient({
  name: "visitor",
  agents: { accounts: account },
  *run(client) {
    const user = client.name;
    const beganAt = client.wallNow;
    const email = client.pick(["ann@example.com", "bob@example.com"]);
    try {
      yield* client.ask("accounts", { type: "signUp", user, email });
    } catch (error) {
      if (error instanceof OperationError && error.code === "taken") return;
      throw error;
    }
    const code = yield* client.until(() => client.standIn(mailer).get(user));
    yield* client.sleep(client.pick([0, 2 * lapseMs]));
    const { status } = yield* client.ask("accounts", { type: "confirm", user, code });
    // Any amount of time may pass between two steps, and the clock of a box is a little off.
    const isInTime = client.wallNow - beganAt < lapseMs - 1000;
    if (isInTime && status !== "confirmed") throw new Error(`${user} is ${status}`);
  },
});
