import { defineInvariant } from "ovid/sim";
import channel from "../channel.ts";
import { workspaceOf } from "../channel_part.ts";

export default defineInvariant({
  doc: "A channel has members only of its own workspace.",
  always(view) {
    for (const key of view.entities(channel).keys()) {
      for (const { id } of view.rows(channel, key, "members")) {
        if (workspaceOf(`${id}`) !== workspaceOf(key)) throw new Error(`${id} is in ${key}`);
      }
    }
  },
});
