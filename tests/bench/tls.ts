// What mutual TLS costs: agents of two boxes send each other messages, with certificates and without, in turn.
// `deno run -A tests/bench/tls.ts [ROUNDS]`

import { type Contest, runContest } from "../../master/bench/contest.ts";
import { rallyingBoxes } from "../../master/bench/round_trip.ts";
import { streamingBoxes } from "../../master/bench/streams.ts";
import { selfCommand } from "../../cli/shell/self.ts";

const rounds = Number(Deno.args[0] ?? 9);
const common = { title: "with TLS", ceilingTitle: "without", reference: 0 };

const contests: readonly Contest[] = [
  {
    ...{ ...common, name: "texts", unit: "messages a second", more: true, wanted: 0.8 },
    ovid: () => streamingBoxes(selfCommand, "text", true),
    ceiling: () => streamingBoxes(selfCommand, "text"),
  },
  {
    ...{ ...common, name: "typed messages", unit: "messages a second", more: true, wanted: 0.8 },
    ovid: () => streamingBoxes(selfCommand, "order", true),
    ceiling: () => streamingBoxes(selfCommand, "order"),
  },
  {
    ...{ ...common, name: "round trips", unit: "µs", more: false, wanted: 1 / 0.8 },
    ovid: () => rallyingBoxes(selfCommand, true),
    ceiling: () => rallyingBoxes(selfCommand),
  },
];

for (const contest of contests) {
  const { name, unit, more, ovid, ceiling, ratio } = await runContest(contest, selfCommand, rounds);
  const speed = more ? ratio.median : 1 / ratio.median;
  const figures = [ovid, ceiling].map(({ median }) => Math.round(median)).join(" and ");
  console.log(`${name}: ${figures} ${unit} with TLS and without; speed ${speed.toFixed(2)}`);
}
