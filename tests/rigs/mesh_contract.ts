// The tests that a mesh must pass over every transport.

import { assert, assertEquals, assertRejects } from "@std/assert";
import type { Transport } from "../../transport/transport.ts";
import { lineBytesMax, valueBytesMax } from "../../core/data/lengths.ts";
import { textsOf } from "../e2e/shared/large_texts.ts";
import { Rig, textMail, typedMail, withRig } from "./mesh_rig.ts";

/** Registers the tests for the transport that `open` makes. */
export function testMesh(name: string, open: () => Transport): void {
  Deno.test(`Mesh over ${name}: three boxes are fully linked, and carry mail and broadcasts`, async () => {
    await withRig(new Rig(["a", "b", "c"], open()), async (rig) => {
      const members = await rig.startAll();
      for (const { box, mesh } of members) {
        for (const other of rig.boxes) {
          if (other === box) continue;
          assert(mesh.takesTyped(other));
          assertEquals(mesh.send(other, textMail(`text of ${box}`)), "sent");
          assertEquals(mesh.send(other, typedMail(`typed of ${box}`)), "sent");
        }
        mesh.broadcastTo(rig.boxes, `all of ${box}`);
      }
      await rig.until("all have heard all", () => members.every(({ log }) => log.length === 8));
      for (const { box, log } of members) {
        for (const other of rig.boxes) {
          if (other === box) continue;
          assertEquals(log.filter((entry) => entry.split(" ")[1] === other), [
            `up ${other}`,
            `mail ${other} text text of ${other}`,
            `mail ${other} put typed of ${other}`,
            `broadcast ${other} all of ${other}`,
          ]);
        }
      }
    });
  });

  Deno.test(`Mesh over ${name}: large values arrive in order, and urgent mail passes them`, async () => {
    await withRig(new Rig(["a", "b"], open()), async (rig) => {
      const hello = { flowControl: true, fragments: true, lineBytes: lineBytesMax };
      const [a, b] = await rig.startAll({ hello });
      const texts = [...Object.values(textsOf(valueBytesMax)), "😀x".repeat(200_000), "short"];
      for (const text of texts) assertEquals(a.mesh.send(b.box, typedMail(text)), "sent");
      // The first value has begun to leave.
      await undefined;
      a.mesh.send(b.box, typedMail("urgent"), true);
      await rig.until("all mail has arrived", () => b.count("mail") === 6);
      const order = b.log.slice(1).map((entry) => texts.indexOf(entry.slice("mail a put ".length)));
      assertEquals(order, [-1, 0, 1, 2, 3, 4]);
    });
  });

  Deno.test(`Mesh over ${name}: a dropped link is down on both sides, and comes back`, async () => {
    await withRig(new Rig(["a", "b", "c"], open()), async (rig) => {
      const [a, b, c] = await rig.startAll();
      assert(a && b && c);
      a.mesh.drop(b.box, "a test wants it");
      assertEquals(a.log.at(-1), "down b: a test wants it");
      assertEquals(a.mesh.send(b.box, textMail("lost")), "down");
      await rig.until("both are up again", () => a.count("up b") === 2 && b.count("up a") === 2);
      assertEquals(b.log.filter((entry) => entry.endsWith("the peer closed")).length, 1);
      assertEquals([a.count("down c"), b.count("down c"), c.log.length], [0, 0, 2]);
      assertEquals(a.mesh.send(b.box, textMail("hi")), "sent");
      await rig.until("the mail arrives", () => b.count("mail a text hi") === 1);
    });
  });

  Deno.test(`Mesh over ${name}: a peer that stops is down at once, and up once restarted`, async () => {
    await withRig(new Rig(["a", "b", "c"], open()), async (rig) => {
      const [a, b, c] = await rig.startAll();
      assert(a && b && c);
      for (let round = 1; round <= 5; round++) {
        await rig.stop(rig.last("b"));
        await rig.until(
          "b is down",
          () => a.count("down b") === round && c.count("down b") === round,
        );
        const again = await rig.start("b");
        await rig.untilLinked([a, again, c]);
      }
      for (const { log } of [a, c]) {
        const states = log.filter((entry) => / b\b/.test(entry)).map((entry) =>
          entry.split(" ")[0]
        );
        assertEquals(states, ["up", ...Array(5).fill(["down", "up"]).flat()]);
      }
      assertEquals(a.count("down c"), 0);
    });
  });

  Deno.test(`Mesh over ${name}: start() rejects if the address is taken`, async () => {
    await withRig(new Rig(["a", "b"], open()), async (rig) => {
      await rig.start("a");
      await assertRejects(
        () => rig.start("a"),
        Error,
        `Cannot listen on ${rig.address("a")}: the address is in use`,
      );
    });
  });

  Deno.test(`Mesh over ${name}: close() lets out what was sent before it`, async () => {
    await withRig(new Rig(["a", "b"], open()), async (rig) => {
      const [a, b] = await rig.startAll();
      assert(a !== undefined && b !== undefined);
      const before = Array.from({ length: 5000 }, (_, i) => `line ${i}`);
      for (const text of before) a.mesh.send(b.box, textMail(text));
      await a.mesh.close();
      await rig.until("the link is down", () => b.count("down a") === 1);
      assertEquals(
        b.log.filter((entry) => entry.startsWith("mail")),
        before.map((text) => `mail a text ${text}`),
      );
    });
  });

  Deno.test(`Mesh over ${name}: close() while dialling, linked and under load leaves nothing`, async () => {
    await withRig(new Rig(["a", "b", "c"], open()), async (rig) => {
      const b = await rig.start("b");
      await rig.stop(b);
      const again = await rig.start("b");
      const c = await rig.start("c");
      await rig.until(
        "b and c are linked",
        () => again.count("up c") === 1 && c.count("up b") === 1,
      );
      for (let i = 0; i < 20_000; i++) c.mesh.send(again.box, textMail(`number ${i}`));
      const { log } = again;
      await rig.stop(again);
      const told = log.length;
      await rig.stop(c);
      assertEquals(log.length, told);
      assertEquals(again.count("down"), 0);
      assertEquals(again.mesh.send(c.box, textMail("late")), "down");
      await again.mesh.close();
    });
  });
}
