// The activity of refunds.ts. A workflow cannot list entities, so its activity does that as a client.

import process from "node:process";
import type { Activities } from "ovid";
import { AgentClient } from "ovid/client";
import type refunds from "./refunds.ts";
import type ticket from "./ticket.ts";

export default {
  async list({ concert, after }, { signal }) {
    const boxes = process.env.BOXES?.split(",");
    if (boxes === undefined) throw new Error("set BOXES, such as 127.0.0.1:5621,127.0.0.1:5622");
    await using client = new AgentClient<typeof ticket>({ agent: "tickets", boxes });
    const { entities, next } = await client.list({ where: { concert }, after }, { signal });
    return { tickets: entities.map(({ key }) => key), next };
  },
} satisfies Activities<typeof refunds>;
