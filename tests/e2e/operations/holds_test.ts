// Holds and blocked queues as an operator meets them, on real boxes that run the recipe for sending webhooks.

import { assertEquals, assertMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { ovid } from "../shared/support.ts";

const waitMs = 60_000;

/** The boxes, and a server with the customers' endpoints, of which `/dead` fails. */
class Deliveries extends RealBoxes {
  readonly received: string[] = [];
  readonly #server = this.adopt(
    Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
      const { pathname } = new URL(request.url);
      if (pathname === "/dead") return new Response(null, { status: 404 });
      this.received.push(`${pathname} ${await request.text()}`);
      return new Response(null);
    }),
  );

  async begin(place: object): Promise<void> {
    for (const name of ["endpoint.ts", "post.ts"]) {
      const source = new URL(`../../../examples/recipes/deliveries/${name}`, import.meta.url);
      this.writeFile(name, Deno.readTextFileSync(source));
    }
    this.writeFile(this.grid, { it: { type: "./endpoint.ts", activities: "./post.ts", ...place } });
    this.startBoxes("--secret", "--new");
    await this.whole();
  }

  async configure(endpoint: string, path: string, events = 0): Promise<void> {
    await using client = new AgentClient({
      agent: "it",
      boxes: this.addresses,
      deadlineMs: waitMs,
    });
    await client.ask({
      type: "configure",
      endpoint,
      url: `http://127.0.0.1:${this.#server.addr.port}/${path}`,
    });
    for (let event = 0; event < events; event++) {
      await client.ask({ type: "notify", endpoint, event });
    }
  }

  work(...words: string[]): Promise<string> {
    return this.fine("work", this.grid, "it", ...words);
  }
}

Deno.test("a dead endpoint delays no other, and the operator is told what waits behind it", async () => {
  await using site = new Deliveries({ boxes: 1 });
  await site.begin({ box: site.addresses[0] });
  await site.configure("ann", "dead", 4);
  await site.configure("bob", "live", 2);
  await eventually("bob has his events", () => site.received.length === 2, waitMs);
  const blocked = /3 activities waiting behind failing work in queue "ann" of post/;
  await eventually("a blocked queue", async () => blocked.test(await site.work()), waitMs);
  assertMatch(await site.fine("status", site.grid), blocked);

  const { work: [{ id }] } = JSON.parse(await site.work("--json"));
  assertMatch(await site.work("hold", id), new RegExp(`it release ${id}`));
  assertMatch(await site.work("hold", "--failing", "post"), /1 had a hold already/);
  assertMatch(await site.work("hold", "--all", "post"), /it release --all post/);
  await site.configure("ann", "mended");
  assertMatch(await site.work("release", "--all", "post"), /the hold has ended/);
  assertMatch(await site.work(), new RegExp(`behind held work .*\\n.*it release ${id}`));
  await site.work("release", id);
  await eventually("ann has her events", () => site.received.length === 6, 2 * waitMs);
  assertEquals(site.received.slice(2), [0, 1, 2, 3].map((event) => `/mended ${event}`));
});

for (const isSharded of [false, true]) {
  const where = isSharded ? "with shards" : "with one box";
  Deno.test(`retry --failing passes if work was only held, and fails for a typo, ${where}`, async () => {
    await using site = new Deliveries({ boxes: 1 });
    const shard = { by: "endpoint", into: 2 };
    await site.begin(isSharded ? { boxes: site.addresses, shard } : { box: site.addresses[0] });
    await site.work("hold", "--all", "post");
    await site.configure("bob", "live", 2);
    assertMatch(
      await site.work("retry", "--failing", "post"),
      /nothing was retried\n.*release --all/,
    );
    await site.work("release", "--all", "post");
    assertMatch(await site.work("retry", "--failing", "post"), /nothing was retried/);
    for (const action of [[], ["retry"]]) {
      const { code, stderr } = await ovid(["work", site.grid, "it", ...action, "--failing", "pos"]);
      assertEquals(code, 1);
      assertMatch(stderr, /Unknown work "pos" of agent it. Did you mean post/);
    }
    assertEquals((await ovid(["work", site.grid, "it", "cancel", "--failing", "post"])).code, 1);
  });
}

browserTest("a hold that has reached only some shards is shown so", async () => {
  await using site = new Deliveries({ boxes: 3 });
  await site.begin({ boxes: site.addresses, shard: { by: "endpoint", into: 3, copies: 1 } });
  const [first, second, third] = site.addresses;
  await site.kill(second);
  const hold = ["work", site.grid, "it", "hold", "--all", "post"];
  const { code, stderr } = await ovid([...hold, "--timeout", "5000"]);
  assertEquals(code, 1);
  assertMatch(stderr, /may have reached only some shards.*\n.*it hold --all post/);
  // A box that stayed up would still pass the hold on, once the shard is back.
  for (const box of [first, third]) await site.kill(box);
  site.startBoxes("--secret");
  await site.whole();

  const partial = /in only 1 of 3 shards.*hold --all post.*release --all post/s;
  assertMatch(await site.work(), partial);
  assertMatch(await site.fine("status", site.grid), partial);
  const watch = site.run("watch", site.grid);
  const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0]);
  await withPage(
    `${url}#view=failing&agent=it`,
    (page) =>
      page.locator(".note", { hasText: /1 of 3 shards.*still start in the other/ }).waitFor(),
  );
  await site.work("hold", "--all", "post");
  assertMatch(await site.work(), /No attempt starts/);
});
