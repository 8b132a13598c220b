// An agent whose shards have `copies`, on real boxes: `ovid apply` moves few replicas, and all commands follow.

import { assert, assertEquals, assertNotMatch } from "@std/assert";
import { dataFolder } from "../../../admin/folders.ts";
import { AgentClient } from "../../../client/agent_client.ts";
import {
  assertOutcome,
  counterType,
  deadlineMs,
  runTrial,
  siteTest,
} from "../shared/apply_support.ts";

const counter = (boxes, copies = 3, more = {}) => ({
  counter: { type: counterType, boxes, shard: { by: "key", into: 6, copies }, ...more },
});

Deno.test("three boxes become five, and then four, under load and with kills", async () => {
  await runTrial({
    boxes: 5,
    thinkMs: 20,
    grids: (boxes) => [
      { counter: { type: counterType, boxes: boxes.slice(0, 3), shard: { by: "key", into: 6 } } },
      { agents: counter(boxes), kills: [{ who: 1, after: "[2/" }] },
      { agents: counter(boxes.slice(1)), lost: [0], kills: [{ who: "apply", after: "[3/" }] },
    ],
  });
});

siteTest(
  "after a change, the file without a placement serves every command",
  5,
  async (site, ...all) => {
    const keys = Array.from({ length: 30 }, (_, index) => `k${index}`);
    const boxes = all.slice(1);
    const grid = site.write("grid", counter(all));
    await site.start(grid, all, "--new");
    await using client = new AgentClient({ agent: "counter", boxes, deadlineMs });
    const addToAll = async (total) => {
      const answers = await Promise.all(keys.map((key) => client.ask({ type: "add", key })));
      assertEquals(answers.map((answer) => answer.total), keys.map(() => total));
      return answers[0];
    };
    const restart = async (...flags) => {
      await Promise.all(boxes.map((box) => site.kill(box)));
      await site.start(grid, boxes, ...flags);
    };
    await addToAll(1);
    const had = (await site.ovid("check", grid)).stdout.match(
      new RegExp(`^  ${all[0]} +(.*)$`, "m"),
    );
    site.write("grid", counter(boxes));
    const moved = `copy ${had[1].split(" ").length} of its 18 replicas`;
    assertOutcome(await site.ovid("apply", grid, "--yes"), 0, moved);
    await site.kill(all[0]);
    await addToAll(2);
    const running = await site.ovid("grid", grid);
    assertOutcome(running, 0, '"placement"');
    const { placement } = JSON.parse(running.stdout).agents.counter.shard;
    const checked = (await site.ovid("check", grid)).stdout;
    for (const box of boxes) {
      const shown = checked.match(new RegExp(`^  ${box} +(.*)$`, "m"))[1].match(/\d+/g).map(Number);
      assertEquals(shown, placement.flatMap((own, shard) => own.includes(box) ? shard + 1 : []));
    }
    assertOutcome(await site.ovid("apply", grid, "--yes"), 0, "The grid already runs");

    await restart();
    await addToAll(3);
    const status = await site.ovid("status", grid, "--wait", "60000");
    assertOutcome(status, 0);
    assertNotMatch(status.stdout + site.logs, /differs from it|is older than/);
    assertOutcome(await site.ovid("compact", grid), 0);
    const dump = await site.ovid("dump", grid, "counter");
    assertEquals(dump.stdout.trim().split("\n").length, keys.length, dump.stderr);
    const backup = site.workspace.file("backup");
    assertOutcome(await site.ovid("backup", grid, backup), 0);
    assertOutcome(await site.ovid("check", grid, "--data", backup), 0, "can read its data");

    site.write("grid", counter(boxes, 3, { attrs: { label: "edited by hand" } }));
    await restart();
    assertEquals((await addToAll(4)).label, "edited by hand");
    await restart();
    await addToAll(5);

    await Promise.all(boxes.map((box) => site.kill(box)));
    Deno.removeSync(site.workspace.file(".ovid"), { recursive: true });
    assertOutcome(await site.ovid("restore", grid, backup), 0);
    await site.start(grid, boxes);
    await using restored = new AgentClient({ agent: "counter", boxes, deadlineMs });
    for (const key of keys) assert((await restored.ask({ type: "get", key })).total === 3, key);
  },
);

siteTest(
  "boxes that lose their disks one by one get their own shards back",
  5,
  async (site, ...boxes) => {
    const keys = Array.from({ length: 30 }, (_, index) => `k${index}`);
    const grid = site.write("grid", counter(boxes));
    await site.start(grid, boxes, "--new");
    await using client = new AgentClient({ agent: "counter", boxes, deadlineMs });
    await Promise.all(keys.map((key) => client.ask({ type: "add", key })));
    for (const box of boxes) {
      assertOutcome(await site.ovid("status", grid, "--wait", "60000"), 0);
      await site.kill(box);
      Deno.removeSync(dataFolder(grid, box), { recursive: true });
      await site.start(grid, [box]);
    }
    for (const key of keys) assertEquals((await client.ask({ type: "get", key })).total, 1, key);
  },
);

siteTest(
  "an upgrade is rehearsed from a file that names another placement",
  4,
  async (site, a, b, c, d) => {
    const write = (name, more) => {
      const shard = { by: "key", into: 2, copies: 3, ...more };
      return site.write(name, counter([a, b, c, d], 3, { shard }));
    };
    const rehearse = (old) => site.ovid("sim", write("new"), "1", "--from", write("old", old));
    assertOutcome(await rehearse({ placement: [[d, c, b], [c, a, d]] }), 0);
    assertOutcome(await rehearse({ copies: 2 }), 3, "with 2 copies in the old grid");
  },
);

siteTest(
  "an export to a small cluster warns that the scheduler ignores the placement",
  5,
  async (site, ...boxes) => {
    const exported = (system, copies, ...flags) =>
      site.ovid(
        "export",
        system,
        site.write("grid", counter(boxes, copies)),
        "--insecure",
        ...flags,
      );
    const small = await exported("kubernetes", 3, "--small-cluster");
    assertOutcome(small, 0, "a node for each box", "replicas: 5");
    for (const [system, copies] of [["kubernetes", 5], ["compose", 3], ["systemd", 3]]) {
      const outcome = await exported(system, copies);
      assertOutcome(outcome, 0, ...boxes);
      assertNotMatch(outcome.stderr, /a node for each box/);
    }
  },
);
