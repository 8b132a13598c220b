// An agent of a user that lives on several boxes, whole or in shards.

import { defineAgent } from "ovid";
import { z } from "zod";

const about = { id: z.int(), topic: z.string() };

export default defineAgent({
  type: "votes",
  doc: "Keeps who has voted on each topic.",
  protocol: {
    vote: z.object({ ...about, voter: z.string() }),
    count: z.object(about),
    voters: z.object({ ...about, voters: z.array(z.string()) }),
  },
  record: z.object({ topic: z.string(), voter: z.string() }),
  durable: () => ({ topics: new Map<string, Set<string>>() }),
  apply({ topics }, { topic, voter }) {
    topics.set(topic, (topics.get(topic) ?? new Set<string>()).add(voter));
  },
  on: {
    vote(_, { id, topic, voter }, ctx) {
      ctx.append({ topic, voter });
      ctx.reply({ type: "voters", id, topic, voters: [voter] });
    },
    count({ durable }, { id, topic }, ctx) {
      ctx.reply({ type: "voters", id, topic, voters: [...durable.topics.get(topic) ?? []] });
    },
  },
});
