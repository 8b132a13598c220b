// Large values between today's boxes and clients and those of 0.3.0, which read lines of 1 MiB.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { join, toFileUrl } from "@std/path";
import { AgentClient, OperationError } from "../../../client/mod.ts";
import { textsAgent } from "../../e2e/large_texts.ts";
import { hasCommit, sourcesOf } from "../../e2e/older.ts";
import { RealBoxes } from "../../e2e/real_boxes.ts";
import { freePorts, ovidCommand } from "../../e2e/support.ts";

const length = 2_000_000;
const put = { type: "put", key: "a", text: "x".repeat(length) };
const make = { type: "make", key: "a", length };
const excess = /too large for .*: it has 2000\d{3} bytes, expected at most 1048576; upgrade /;

/** Asks an agent to store a large value, and answers with the reason why that has failed. */
const asker = `import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "asker",
  protocol: {
    go: z.object({ to: z.string() }),
    failed: z.object({ why: z.string() }),
    put: z.object({ key: z.string(), text: z.string() }),
    stored: z.object({ length: z.int() }),
  },
  requests: { go: "failed" },
  asks: { put: "stored" },
  durable: z.object({}),
  on: { go: (_, { to }, ctx) => void ctx.ask(to, { type: "put", key: "a", text: "x".repeat(${length}) }) },
  onAnswer: { put() {} },
  onFailure: { put: (_, _question, ctx, why) => ctx.answer({ type: "failed", why }) },
});`;

Deno.test("a value that is too long for 0.3.0 fails clearly, and no link is closed", {
  ignore: !hasCommit("0.3.0"),
}, async (test) => {
  const sources = await sourcesOf("0.3.0");
  const { AgentClient: OldClient } = await import(toFileUrl(join(sources, "client/mod.ts")).href);
  await using boxes = new RealBoxes({ boxes: 2 });
  const [oldBox, newBox] = boxes.addresses;
  const [oldPort, newPort] = freePorts(2);
  const type = "./texts.ts";
  boxes.writeFile(type, textsAgent.replace("on: {", "index: () => ({ isText: true }), on: {"));
  boxes.writeFile("asker.ts", asker);
  boxes.writeFile("grid.json", {
    agents: {
      old: { type, box: oldBox },
      oldGroup: { type, boxes: [oldBox] },
      new: { type, box: newBox },
      newGroup: { type, boxes: [newBox] },
      newShards: { type, boxes: [newBox], shard: { by: "key", into: 4 } },
      asker: { type: "./asker.ts", box: newBox },
      askerGroup: { type: "./asker.ts", boxes: [newBox] },
      oldWeb: {
        type: "gateway",
        box: oldBox,
        attrs: { port: oldPort, expose: ["new", "newGroup"] },
      },
      newWeb: {
        type: "gateway",
        box: newBox,
        attrs: { port: newPort, expose: ["old", "oldGroup"] },
      },
    },
  });
  boxes.startBox(newBox, "--new");
  boxes.build = (args) => ovidCommand(args, sources);
  boxes.startBox(oldBox, "--new");
  await boxes.whole();
  // A box that is still loading may miss the deadline of its first handshake.
  const lostLinks = () => boxes.logs.match(/lost the link/g)?.length ?? 0;
  const lostAtStart = lostLinks();
  const clientOf = (agent: string, box: string) =>
    boxes.adopt(new AgentClient({ agent, boxes: [box], deadlineMs: 60_000 }));

  for (
    const [agent, box, question, code] of [
      ["old", oldBox, put, "invalid"],
      ["oldGroup", newBox, put, "invalid"],
      ["newGroup", oldBox, make, "tooLarge"],
    ] as const
  ) {
    await test.step(`a client asks ${agent} to ${question.type}`, async () => {
      const client = clientOf(agent, box);
      const error = await assertRejects(() => client.ask(question), OperationError);
      assertMatch(error.message, excess);
      assertEquals([error.code, error.certain], [code, true]);
      assertEquals((await client.ask({ ...make, length: 900_000 })).text, "x".repeat(900_000));
    });
  }

  for (
    const [agent, port, { type, ...fields }, status] of [
      ["old", newPort, put, 400],
      ["oldGroup", newPort, put, 400],
      ["new", oldPort, make, 500],
      ["newGroup", oldPort, make, 500],
    ] as const
  ) {
    await test.step(`a gateway asks ${agent} to ${type}`, async () => {
      const response = await fetch(`http://127.0.0.1:${port}/${agent}/${type}`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify(fields),
      });
      assertMatch((await response.json()).error, excess);
      assertEquals(response.status, status);
    });
  }

  for (const agent of ["asker", "askerGroup"]) {
    for (const to of ["old", "oldGroup"]) {
      await test.step(`${agent} asks ${to}`, async () => {
        assertMatch(String((await clientOf(agent, newBox).ask({ type: "go", to })).why), excess);
      });
    }
  }

  await test.step("a client of 0.3.0 asks for a large answer", async () => {
    const send = boxes.run("send", boxes.grid, "new", JSON.stringify(make), "--timeout", "60000");
    assertEquals((await send.end()).code, 1);
    assertMatch(send.stderr, excess);
  });

  for (const agent of ["new", "newGroup", "newShards"]) {
    await test.step(`a list of ${agent} through 0.3.0 loses only its large entity`, async () => {
      const writer = clientOf(agent, newBox);
      for (const key of ["a", "c"]) await writer.ask({ ...put, key, text: "short" });
      await writer.ask({ ...put, key: "b" });
      const reader = boxes.adopt(
        new OldClient({ agent, boxes: [agent === "new" ? newBox : oldBox], deadlineMs: 60_000 }),
      );
      const { entities, failed } = await reader.list({ ask: { type: "get" } });
      assertEquals([entities, failed].map((all) => all.map(({ key }) => key)), [["a", "c"], ["b"]]);
    });
  }

  assert(!boxes.logs.includes("a line is longer"), boxes.lastLines());
  assertEquals(lostLinks(), lostAtStart, boxes.lastLines());
});
