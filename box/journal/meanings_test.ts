import { assertEquals, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { z } from "zod";
import { dataFolder } from "../../admin/folders.ts";
import { loadGrid } from "../../admin/load.ts";
import { startBox } from "../../admin/start/start.ts";
import { AgentClient } from "../../client/agent_client.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { freePorts } from "../../tests/ports.ts";
import { temporary } from "../../tests/rigs/embedded.ts";
import { encodeManifest, fileName, readWriters } from "./manifest_file.ts";

const int = z.int().default(0);

/** An agent that counts in `field`, and whose activity never ends. */
const codeOf = ({ field = "points", input = "cents", ...more }: Record<string, unknown> = {}) =>
  defineAgent({
    type: "wallet",
    keyedBy: "user",
    protocol: {
      add: z.object({ user: z.string(), team: z.string(), pays: z.boolean() }),
      has: z.object({ sum: z.int() }),
    },
    requests: { add: "has" },
    durable: z.object({ [field]: int }),
    activities: { pay: { input: z.object({ [input]: int }), output: z.null() } },
    onResult: { pay() {} },
    on: {
      add({ durable }, { pays }, ctx) {
        ctx.update({ [field]: durable[field] + 1 });
        if (pays) ctx.run("pay", { [input]: 5 });
        ctx.answer({ type: "has", sum: durable[field] });
      },
    },
    ...more,
  });

class Site {
  readonly #folder = temporary();
  readonly #box = `127.0.0.1:${freePorts(1)[0]}`;
  readonly #path = this.#folder.file("grid.json");
  readonly journal = join(dataFolder(this.#path, this.#box), "journal");
  #isNew = true;

  constructor(readonly place: string) {}

  async start(code = {}) {
    const box = this.#box;
    const home = this.place === "box" ? { box } : { boxes: [box] };
    const shard = this.place === "shard" ? { shard: { by: "user", into: 2 } } : {};
    const content = { agents: { it: { type: "wallet", ...home, ...shard } } };
    const grid = await loadGrid(this.#path, {
      definitions: [code.definition ?? codeOf(code)],
      content,
    });
    const activities = { it: { pay: () => Promise.reject(new Error("the bank is closed")) } };
    const options = { activities, isNew: this.#isNew, join: false, useSecret: false };
    this.#isNew = false;
    return await startBox(grid, box, options);
  }

  /** Starts the box, adds a point, and returns the sum. */
  async add(code = {}, pays = false): Promise<unknown> {
    return (await this.ask(code, { type: "add", user: "ann", team: "red", pays })).sum;
  }

  async ask(code: object, message: AnyMessage): Promise<AnyMessage> {
    await using _running = await this.start(code);
    await using client = new AgentClient({ agent: "it", boxes: [this.#box] });
    return await client.ask(message);
  }

  async assertRefused(code: object, why: string): Promise<void> {
    const before = readWriters(this.journal);
    await assertRejects(() => this.start(code).then((running) => running.stop()), Error, why);
    assertEquals(readWriters(this.journal), before);
  }

  /** Makes the manifest one of Ovid 0.6.0. */
  forgetMeanings(): void {
    const writers = Object.entries(readWriters(this.journal))
      .map(([id, { meanings: _, ...writer }]) => [id, writer]);
    const text = encodeManifest(Object.fromEntries(writers));
    Deno.writeTextFileSync(join(this.journal, fileName), text);
  }

  [Symbol.dispose](): void {
    this.#folder[Symbol.dispose]();
  }
}

for (const place of ["box", "boxes", "shard"]) {
  Deno.test(`a start refuses a rename, once there are data for it to lose: ${place}`, async () => {
    using site = new Site(place);
    await (await site.start({ field: "draft" })).stop();
    assertEquals(await site.add({ input: "amount" }), 1);
    await site.assertRefused({ field: "score" }, 'lacks "points", where entity "ann" has a value');
    assertEquals(await site.add({}, true), 2);
    await site.assertRefused({ input: "sum" }, 'activity pay lacks "cents"');
    // This code has run before, so it is a rollback.
    assertEquals(await site.add({ input: "amount" }), 3);
  });
}

for (const place of ["box", "boxes"]) {
  Deno.test(`another keyedBy takes a step: ${place}`, async () => {
    using site = new Site(place);
    await site.add();
    await site.assertRefused({ keyedBy: "team", version: 2 }, 'from "user" to "team"');
    assertEquals(await site.add({ keyedBy: "team", version: 2, upgrade: (old) => old }), 1);
  });

  Deno.test(`a start refuses a renamed input of a workflow while a run is open: ${place}`, async () => {
    using site = new Site(place);
    const taking = (field: string) => ({
      definition: defineWorkflow({
        type: "wallet",
        input: z.object({ [field]: int }),
        output: z.int(),
        activities: { pay: { input: z.null(), output: z.null() } },
        signals: { go: z.object({}) },
        *run(flow, input) {
          if (input[field] > 1) yield* flow.signal("go");
          return input[field];
        },
      }),
    });
    await site.ask(taking("draft"), { type: "start", key: "a", input: { draft: 1 }, wait: true });
    await site.ask(taking("cents"), { type: "start", key: "b", input: { cents: 5 }, wait: false });
    await site.assertRefused(taking("amount"), 'input lacks "cents", where the open run "b"');
  });
}

Deno.test("a start accepts the first upgrade of the data of 0.6.0", async () => {
  using site = new Site("boxes");
  await site.add({ version: 2 });
  site.forgetMeanings();
  const upgrade = { 3: (old) => ({ points: old.points * 100 }) };
  assertEquals(await site.add({ version: 3, upgrade }), 101);
});

Deno.test("a reload runs no step twice, and refuses a rename", async () => {
  using site = new Site("box");
  await site.add();
  const upgrade = (old) => ({ points: old.points * 100 });
  {
    await using running = await site.start();
    const reload = (version, field?) =>
      running.box.replace("wallet", {
        definition: codeOf({ version, field, upgrade: { 2: upgrade } }),
      });
    await reload(2);
    await assertRejects(() => reload(3, "score"), Error, 'lacks "points"');
    await reload(3);
  }
  assertEquals(await site.add({ version: 3, upgrade: { 2: upgrade } }), 101);
});

Deno.test("a start refuses the next upgrade while an entity still needs the last one", async () => {
  using site = new Site("box");
  await site.add();
  const upgrade = () => {
    throw new Error("a bug");
  };
  await (await site.start({ version: 2, upgrade })).stop();
  const next = { version: 3, upgrade: { 3: (old) => ({ points: old.points * 10 }) } };
  await site.assertRefused(next, "still need the step to version 2");
  const both = { 2: (old) => ({ points: old.points * 100 }), ...next.upgrade };
  await site.assertRefused({ version: 2 }, "still need the step to version 2");
  assertEquals(await site.add({ version: 3, upgrade: both }), 1001);
});
