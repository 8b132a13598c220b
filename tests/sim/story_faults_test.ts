import { assertMatch } from "@std/assert";
import { z } from "zod";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { parseScript } from "../../sim/faults/script.ts";
import { tellFailure } from "../../sim/report/report.ts";
import { runScenario } from "../../sim/search/run.ts";
import { scenarioOf } from "./service_grid.ts";

const plain = defineAgent({
  type: "plain",
  protocol: { go: z.object({ key: z.string() }), ok: z.object({}) },
  record: z.int(),
  durable: () => ({}),
  apply() {},
  on: { go: (_state, _message, ctx) => ctx.reply({ type: "ok" }) },
});

Deno.test("a story with all faults has cuts, pauses, slow boxes and the shard that moves", () => {
  const boxes = [1, 2, 3].map((port) => `127.0.0.1:${port}`);
  const [a, b, c] = boxes;
  const scenario = scenarioOf({
    agents: [plain],
    place: { boxes, shard: { by: "key", into: 2 } },
    invariant: { doc: "Nothing.", atEnd() {} },
  });
  const script = [
    ...parseScript(`cut@50+5=${a}~${b},pause@60+5=${c},cut@70+5=${a}~${b},stop@100+500=${a}`),
    { atUs: 80_000, forUs: 5000, act: { kind: "slow", box: b, stepUs: 100, diskSlowness: 1 } },
  ];
  const changes = { without: faultNames, script, sizes: { clients: 1 } };
  const result = runScenario(scenario, 1n, { changes });
  const story = tellFailure({ scenario, name: "grid.json" }, result, changes).story.map((
    { text },
  ) => text).join("\n");
  assertMatch(story, /cut: \S+1 ↔ \S+2\n[^]*whole again[^]*3 stands still[^]*3 goes on[^]*cut: /);
  assertMatch(story, /80\.000 {2}\S+2 .*100 us/);
  assertMatch(story, /plain \(shard \d of 2\) moves from \S+1 to /);
});
