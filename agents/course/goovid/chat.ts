// Lets a person at a terminal chat with a few others. Messages to a box that is down are lost.

import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";
import { text } from "../../../core/contract/text.ts";
import { virtualIdAttr } from "../../ids.ts";
import { speech } from "../../words.ts";

export const chat = defineAgent({
  type: "chat",
  doc: "Sends each line that is typed to all contacts, and shows what they say.",
  attrs: z.strictObject({
    // Receivers of `<myname> <text>` take the first word for the name.
    myname: z.string().regex(/^\S+$/, "expected a name without white space")
      .describe("The name that others see; one word"),
    contacts: z.array(virtualIdAttr)
      .describe("Who gets each line that is typed"),
  }),
  protocol: { text },
  devices: ["terminal"],
  start(_state, ctx) {
    ctx.output("terminal", { type: "prompt", text: `${ctx.attrs.myname} > ` });
  },
  on: {
    text(_state, message, ctx) {
      // The text can arrive while a line is being typed, hence the line feed before it and the new prompt after it.
      ctx.output("terminal", { type: "print", text: `\n${speech(message.text, ctx.from)}` });
      ctx.output("terminal", { type: "prompt", text: `${ctx.attrs.myname} > ` });
    },
  },
  onDevice: {
    terminal(_state, event, ctx) {
      if (event.type === "eof") return ctx.stop();
      const { myname, contacts } = ctx.attrs;
      // With an empty line, the message would be only the name, which ends a chat agent of GoOvid.
      if (event.text.trim() !== "") {
        for (const contact of contacts) {
          ctx.send(contact, { type: "text", text: `${myname} ${event.text}` });
        }
      }
      ctx.output("terminal", { type: "prompt", text: `${myname} > ` });
    },
  },
});
