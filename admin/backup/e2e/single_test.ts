import { assert, assertEquals, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { z } from "zod";
import { realFiles } from "../../../box/journal/files.ts";
import { openJournal } from "../../../box/journal/journal.ts";
import { readData } from "../../../box/journal/recovery.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import { agentId, type BoxId } from "../../../core/id.ts";
import { Grounds } from "../../../tests/rigs/boxes.ts";
import { boxA, boxB } from "../../../tests/rigs/hosts.ts";
import { freePorts } from "../../../tests/e2e/shared/support.ts";
import { pause } from "../../../transport/pause.ts";
import { tcp } from "../../../transport/tcp.ts";
import type { Transport } from "../../../transport/transport.ts";
import { copyGrid } from "../single.ts";
import { requireWhole } from "../checksums.ts";
import { OvidError } from "../../../core/error.ts";
import { eventually } from "../../../tests/eventually.ts";
import { fileNameOf } from "../../folders.ts";

/** Two players pass a ball, and each writes down how often it has been passed. */
const player = defineAgent({
  type: "player",
  protocol: { ball: z.object({ passes: z.int() }) },
  routes: ["other"],
  timers: ["serve"],
  record: z.object({ passes: z.int() }),
  durable: () => ({ passes: 0 }),
  apply: (durable, { passes }) => void (durable.passes = passes),
  // If both served, two balls could cross.
  start: (_state, ctx) => void (ctx.self === "a" && ctx.setTimer("serve", 100)),
  on: {
    ball(state, { passes }, ctx) {
      if (passes <= state.durable.passes) return;
      ctx.append({ passes });
      ctx.send("other", { type: "ball", passes: passes + 1 });
    },
  },
  onTimer: {
    // Serves again if the link was not up.
    serve(state, ctx) {
      if (state.durable.passes > 0) return;
      ctx.send("other", { type: "ball", passes: 1 });
      ctx.setTimer("serve", 100);
    },
  },
});

/** TCP on which all that is said to this address arrives late, so that the boxes hear of a backup at different moments. */
const lateTo = (late: string): Transport => ({
  ...tcp,
  async dial(address, signal) {
    const connection = await tcp.dial(address, signal);
    return {
      remote: connection.remote,
      read: () => connection.read(),
      async write(bytes) {
        if (address === late) await pause(20);
        await connection.write(bytes);
      },
      close: () => connection.close(),
    };
  },
});

Deno.test("copyGrid() copies all boxes as of one moment, while they go on", async () => {
  const folder = await Deno.makeTempDir();
  const ports = freePorts(2);
  const addresses = new Map([boxA, boxB].map((box, index) => [box, `127.0.0.1:${ports[index]}`]));
  const addressOf = (box: BoxId) => addresses.get(box) ?? box;
  const place = new Grounds(
    {
      a: { type: "player", box: boxA, routes: { other: { b: 1 } } },
      b: { type: "player", box: boxB, routes: { other: { a: 1 } } },
    },
    [player],
    tcp,
  );
  try {
    const start = async (box: BoxId, name: string) =>
      await place.start(box, { addressOf, journal: await openJournal(join(folder, name)) });
    await using a = await start(boxA, "a");
    await using _b = await start(boxB, "b");
    const passes = () => {
      const { durable } = Object(a.box.host.inspect(agentId("a"))?.state);
      return Number(durable.passes);
    };
    for (let round = 0; round < 2; round++) {
      const before = passes();
      await eventually("the ball is passed", () => passes() > before + 20);
      const least = passes();
      const copy = join(folder, `copy${round}`);
      await Deno.mkdir(copy);
      await copyGrid(
        { transport: lateTo(addressOf(boxB)), addresses, addressOfNew: addressOf },
        copy,
      );
      const latest = async (box: BoxId, id: string) => {
        const images = await readData(realFiles, join(copy, fileNameOf(box), "journal"));
        return Number(JSON.parse(images.get(agentId(id))?.records.at(-1) ?? "{}").passes);
      };
      const [ofA, ofB] = [await latest(boxA, "a"), await latest(boxB, "b")];
      assertEquals(Math.abs(ofA - ofB), 1, `${ofA} passes at one end, ${ofB} at the other`);
      // The last pass may not have been on disk yet.
      assert(ofA >= least - 2, `${ofA} passes, although there had been ${least}`);
    }
    const copy = join(folder, "copy0");
    await requireWhole(copy);
    assertEquals(await Deno.readTextFile(join(copy, "FORMAT")), "ovid backup 2\n");
    const newer = join(folder, "copy1");
    await Deno.writeTextFile(join(newer, "FORMAT"), "ovid backup 3\n");
    await assertRejects(() => requireWhole(newer), Error, 'FORMAT": it is damaged');
    await Deno.remove(join(newer, "SHA256SUMS"));
    await assertRejects(() => requireWhole(newer), Error, "version 3, expected 2. A newer version");
    const journal = join(copy, fileNameOf(boxA), "journal", "journal-1");
    await Deno.truncate(journal, (await Deno.stat(journal)).size - 1);
    await assertRejects(() => requireWhole(copy), OvidError, "not as ovid backup wrote it");
    await Deno.remove(join(copy, fileNameOf(boxA)), { recursive: true });
    await assertRejects(() => requireWhole(copy), OvidError, "there is no such file");
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});
