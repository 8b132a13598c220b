// Values far past every limit, in each place where a user's code can hand one to Ovid. Each must fail
// only its step or its call, with an error that says why. No box may end, and no handler may run
// into its time limit.

import { assert, assertMatch } from "@std/assert";
import { AgentClient } from "../../../client/mod.ts";
import { eventually } from "../../eventually.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { texts, values } from "./huge_values/values.ts";

const refused = /too large|expected at most|nested deeper than|expected JSON/;
const shortened = /characters omitted|cannot be shown|\[object Object\]|^\[{100}/;

/** Within a box, a plain message may be this long. Between boxes it is dropped without an error. */
const { escaped: _escaped, ...unsendable } = values;

type Row = [places: string[], values: object, error: RegExp];

const inAgents: Row[] = [
  [["answer", "look", "update", "record", "input", "question", "event", "note"], values, refused],
  [["message"], unsendable, refused],
  [["noteName", "alarmKey", "timerKey", "entityKey", "indexed"], texts, refused],
  [["thrown", "raiseValue"], values, shortened],
  [["error", "raise"], texts, shortened],
  [["give", "emit"], values, refused],
];

const inWorkflows: Row[] = [
  [["output", "input", "result", "question", "event", "progress", "child"], values, refused],
  [["restart"], values, refused],
  [["childKey"], texts, refused],
  [["error"], texts, shortened],
];

for (const placement of ["box", "boxes"]) {
  Deno.test(`with ${placement}, a huge value fails only its step or its call`, async () => {
    await using site = new RealBoxes({ boxes: placement === "box" ? 1 : 3 });
    const { addresses: boxes, grid } = site;
    const entryOf = (type: string) => ({
      type,
      activities: "./activities.ts",
      [placement]: placement === "box" ? boxes[0] : boxes,
    });
    site.workspace.copy("tests", "e2e", "boxes", "huge_values");
    const giver = entryOf("./giver.ts");
    site.writeFile(grid, { giver, peer: giver, runs: entryOf("./runs.ts") });
    site.startBoxes("--new");
    await site.whole();
    const [agent, runs] = ["giver", "runs"].map((agent) =>
      site.adopt(new AgentClient({ agent, boxes, deadlineMs: 60_000 }))
    );

    /** A result that is not JSON waits for a repair, so only the entity's work has its error. */
    async function errorOfResult(agent: string, key: string): Promise<string | undefined> {
      if (!/^(give|result) (deep|shared|bytes|sparse)$/.test(key)) return undefined;
      return /it has succeeded, but .*/.exec(await site.fine("entity", grid, agent, key))?.[0];
    }
    function errorInAgent(key: string, place: string, name: string): Promise<string> {
      let error: string | undefined;
      agent.ask({ type: place === "look" ? "look" : "give", key, place, name })
        .then(({ value }) => error = value ?? "it was accepted", ({ message }) => error = message);
      return eventually(key, () => error ?? errorOfResult("giver", key), 60_000);
    }
    let started = 0;
    async function errorInRun(key: string, place: string, name: string): Promise<string> {
      await runs.ask({ type: "start", key, input: { place, name, number: ++started } });
      return await eventually(key, async () => {
        const { status, error = status } = await runs.ask({ type: "status", key });
        return status === "running" ? await errorOfResult("runs", key) : error;
      }, 60_000);
    }

    for (const [rows, errorOf] of [[inAgents, errorInAgent], [inWorkflows, errorInRun]] as const) {
      for (const [places, given, wanted] of rows) {
        for (const place of places) {
          for (const name of Object.keys(given)) {
            const key = `${place} ${name}`;
            const error = await Promise.race([errorOf(key, place, name), site.crash]);
            assertMatch(error, wanted, `${errorOf.name} for ${key}: ${error}`);
          }
        }
      }
    }
    assert(!/was interrupted|was stopped|has restarted/.test(site.logs), site.lastLines());
    assert(site.logs.length < 10_000_000, "the log has no huge value");
    await agent.ask({ type: "take", key: "last" });
  });
}
