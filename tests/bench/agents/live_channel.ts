// A channel whose messages have a feed, for `bench live`.

import { defineAgent } from "ovid";
import { z } from "zod";

const message = z.object({ serial: z.int(), text: z.string() });

export default defineAgent({
  type: "channel",
  keyedBy: "channel",
  requests: { put: { input: message.extend({ channel: z.string(), slot: z.int() }) } },
  fromClients: ["put", "rows.messages"],
  durable: z.object({}),
  rows: { messages: { schema: message, feed: true } },
  on: { put: (_, { slot, serial, text }, { rows }) => rows.messages.put(slot, { serial, text }) },
});
