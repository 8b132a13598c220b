// An activity has a bug on real boxes. The operator finds its line, holds it, and releases it after the fix.

import { assertEquals, assertMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

const files = {
  "ticket.ts": `import { defineWorkflow } from "ovid";
import { z } from "zod";
export default defineWorkflow({
  type: "ticket",
  input: z.string(),
  output: z.string(),
  activities: { issue: { input: z.string(), output: z.string(), attempts: Infinity, retryMsMax: 1000 } },
  *run(flow, venue) { return yield* flow.run("issue", venue); },
});`,
  "printer.ts": `import { hallOf } from "./venues.ts";
export default { issue: (venue: string) => hallOf(venue) };`,
  "venues.ts": `type Venues = Record<string, { hall: string }>;
const venues: Venues = { club: { hall: "a" } };
export const hallOf = (venue: string): string => venues[venue].hall;`,
};

const waitMs = 60_000;

class Tickets extends RealBoxes {
  constructor(boxes: number) {
    super({ boxes });
    for (const [name, text] of Object.entries(files)) this.writeFile(name, text);
  }

  place(place: object): void {
    this.writeFile(this.grid, {
      it: { type: "./ticket.ts", activities: "./printer.ts", ...place },
    });
  }

  async begin(...flags: string[]): Promise<void> {
    this.startBoxes("--secret", ...flags);
    await this.whole();
  }

  async order(input: string, keys: string): Promise<void> {
    await using client = new AgentClient({
      agent: "it",
      boxes: this.addresses,
      deadlineMs: waitMs,
    });
    await Promise.all([...keys].map((key) => client.ask({ type: "start", key, input })));
  }

  ovid(command: string, ...rest: string[]): Promise<string> {
    return this.fine(command, this.grid, "it", ...rest, "--timeout", `${waitMs}`);
  }

  async count(where: string): Promise<number> {
    return Number(await this.ovid("entities", "--count", "--where", where));
  }

  async untilLine(line: number): Promise<void> {
    const place = `(at venues.ts:${line}:`;
    await eventually(place, async () => (await this.ovid("work")).includes(place), waitMs);
  }
}

for (const activitiesInBox of [false, true]) {
  const where = activitiesInBox ? "the box" : "a process";
  Deno.test(`a throw in ${where} shows its line, also after a reload`, async () => {
    await using site = new Tickets(1);
    const [box] = site.addresses;
    site.place({ box, activitiesInBox });
    await site.begin("--new", "--watch");
    await site.order("arena", "a");
    await site.untilLine(3);
    assertMatch(
      await site.ovid("entity", "a"),
      /at hallOf .*venues.ts:3:.*\n.*printer.ts:2:.*\n\n/,
    );
    assertMatch(site.logOf(box), /for key "a", at venues.ts:3:\d+\n +at hallOf/);
    site.writeFile("venues.ts", `\n\n${files["venues.ts"]}`);
    await site.untilLine(5);
  });
}

Deno.test("startedAt reads and filters as a date", async () => {
  await using site = new Tickets(1);
  site.place({ box: site.addresses[0] });
  await site.begin("--new");
  assertEquals(await site.count("startedAt>=2020-01-01"), 0);
  await site.order("club", "a");
  const [date] = /\d{4}-\S+Z/.exec(await site.ovid("entities"));
  assertEquals([await site.count(`startedAt=${date}`), await site.count(`startedAt>${date}`)], [
    1,
    0,
  ]);
  assertMatch(await site.ovid("entity", "a"), new RegExp(`"startedAt":"${date}"`));
  assertMatch(await site.ovid("entities", "--json"), /"startedAt":\d{13}/);
});

Deno.test("a hold outlasts a resharding, a restart and a failover", async () => {
  await using site = new Tickets(3);
  const boxes = site.addresses;
  site.place({ boxes, shard: { by: "key", into: 2 } });
  await site.begin("--new");
  await site.order("arena", "a");
  await site.untilLine(3);
  await site.ovid("work", "hold", "--all", "issue");
  await site.order("club", "bcdef");
  site.place({ boxes, shard: { by: "key", into: 3 } });
  await site.fine("apply", site.grid, "--yes");
  await site.stopAll("SIGKILL");
  site.writeFile("venues.ts", `export const hallOf = () => "a";`);
  await site.begin();
  assertMatch(await site.fine("status", site.grid), /holds activity issue/);
  await site.kill(boxes[0]);
  await site.order("club", "ghijkl");
  assertMatch(
    await site.ovid("work"),
    /issue has been held since .* 12 pending\n.*release --all issue/,
  );
  assertEquals(await site.count("status=running"), 12);
  assertMatch(await site.ovid("work", "release", "--all", "issue"), /the hold has ended/);
  await eventually("all tickets", async () => await site.count("status=done") === 12, waitMs);
});
