// The mail provider in simulations: the latest code that it has sent to each user.

import { defineStandIn } from "ovid/sim";
import account from "./account.ts";

export default defineStandIn({
  name: "mailer",
  agent: account,
  state: () => new Map<string, string>(),
  activities: {
    mail(codes, { code }, { key }) {
      codes.set(key, code);
      return null;
    },
  },
});
