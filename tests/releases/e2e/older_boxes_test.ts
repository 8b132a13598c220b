// Real boxes and commands of today beside real boxes of the last release that they refuse.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { previousRelease, upgradeAdvice, wireVersion } from "../../../transport/wire_version.ts";
import { hasCommit, sourcesOf } from "../../e2e/shared/older.ts";
import { RealBoxes } from "../../e2e/shared/real_boxes.ts";
import { ovidCommand, type Running } from "../../e2e/shared/support.ts";
import { eventually } from "../../eventually.ts";
import { releases } from "../releases.ts";

const release = releases[releases.indexOf(previousRelease) - 1];

const diary = `import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "diary",
  protocol: { write: z.object({}), has: z.object({ pages: z.int() }) },
  record: z.int(),
  durable: () => ({ pages: 0 }),
  apply: (durable, pages) => void (durable.pages += pages),
  on: {
    write({ durable }, _message, ctx) {
      ctx.append(1);
      ctx.reply({ type: "has", pages: durable.pages });
    },
  },
});`;

const refusalsIn = ({ stdout, stderr }: Running) =>
  (stdout + stderr).split("\n").filter((line) => line.includes(upgradeAdvice));

Deno.test(`boxes and commands refuse a box of ${release}, until the grid is upgraded as a whole`, {
  ignore: !hasCommit(release),
}, async () => {
  const sources = await sourcesOf(release);
  await using boxes = new RealBoxes();
  const { grid, addresses } = boxes;
  // The box in the middle dials one of the others, and is dialled by the other one.
  const [low, middle, high] = addresses.toSorted();
  const agents = { diary: { type: "./diary.ts", boxes: addresses } };
  boxes.writeFile("diary.ts", diary);
  boxes.writeFile(grid, { agents });
  const write = ["send", grid, "diary", '{"type":"write"}', "--timeout"];
  boxes.build = (args) => ovidCommand(args, sources);
  boxes.startBoxes("--new");
  await boxes.up();
  assertEquals(await boxes.fine(...write, "60000"), 'has {"pages":1}\n');

  boxes.build = ovidCommand;
  const next = boxes.writeFile("next.json", { agents: { ...agents, more: agents.diary } });
  for (
    const args of [
      ["status", grid],
      [...write, "5000"],
      ["backup", grid, "copy"],
      ["compact", grid],
      ["apply", grid, next],
    ]
  ) {
    const command = boxes.run(...args);
    assert((await command.end()).code !== 0, args[0]);
  }
  // A box of 0.6.0 closes the link before its hello, so only its log has the reason.
  const older = [low, high].map((box) => boxes.running.get(box));
  for (const { stdout, stderr } of older) {
    assertStringIncludes(stdout + stderr, `peer speaks version ${wireVersion} of the wire`);
  }

  await boxes.stop(middle, "SIGTERM");
  const upgraded = boxes.startBox(middle);
  // Only the older box that dials says its hello.
  await eventually("a refusal", () => refusalsIn(upgraded).length > 0);
  await upgraded.up();
  const status = boxes.run("status", grid);
  assertEquals((await status.end()).code, 1);
  assertStringIncludes(status.stdout, `${middle} refuses all messages of ${high}`);
  assertEquals(refusalsIn(upgraded).length, 1);

  await boxes.stopAll("SIGTERM");
  boxes.startBoxes();
  await boxes.whole();
  assertEquals(await boxes.fine(...write, "60000"), 'has {"pages":2}\n');
});
