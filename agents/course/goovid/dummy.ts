// An agent that only prints what it receives, for boxes that need some agent to host.

import { defineAgent } from "../../../core/definitions/define.ts";
import { text } from "../../../core/contract/text.ts";
import { speech } from "../../words.ts";

export const dummy = defineAgent({
  type: "dummy",
  doc: "Prints every text that it is sent, and says nothing.",
  protocol: { text },
  devices: ["console"],
  on: {
    text(_state, message, ctx) {
      ctx.output("console", { type: "print", text: speech(message.text, ctx.from) });
    },
  },
});
