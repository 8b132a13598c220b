import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { z } from "zod";
import { fileNameOf } from "../../admin/folders.ts";
import { writeImages } from "../../admin/offline/write_images.ts";
import { openJournal } from "../../box/journal/journal.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { Stepper } from "../../tests/rigs/stepper.ts";
import { checkData } from "./check_data.ts";
import { verdictLines } from "./verdict_lines.ts";

const reminder = (timer) =>
  defineAgent({
    type: "reminder",
    protocol: { set: z.object({}), done: z.object({}) },
    requests: { set: "done" },
    timers: [timer],
    on: {
      set(_state, _message, ctx) {
        ctx.setAlarm(timer, ctx.wallNow + 1000);
        ctx.answer({ type: "done" });
      },
    },
    onTimer: { [timer]() {} },
  });

Deno.test("checkData() finds the work of an agent without state when only its store has it", async () => {
  using workspace = new Workspace();
  await using open = new AsyncDisposableStack();
  const { journal } = await openJournal(workspace.file("source"));
  open.defer(() => journal.close());
  const agent = new Stepper(reminder("due"), {}, { stores: journal.stores });
  agent.request("ann", 1, { type: "set" });
  agent.checkpoint();
  const [id, box] = ["reminders", "127.0.0.1:5000"];
  await writeImages(join(workspace.path, fileNameOf(box), "journal"), new Map([[id, agent.image]]));

  const entry = { id, box, type: "reminder", attrs: {}, routes: new Map() };
  const [{ fault }] = await checkData(workspace.path, {
    grid: { boxes: [box], agents: new Map([[id, entry]]) },
    definitions: new Map([["reminder", reminder("renamed")]]),
  });
  assertMatch(fault, /alarm due is pending 1 time/);
});

Deno.test("checkData() names the data of an agent that the grid has lost or renamed", async () => {
  using workspace = new Workspace();
  const agent = new Stepper(reminder("due"), {});
  agent.request("ann", 1, { type: "set" });
  const box = "127.0.0.1:5000";
  const images = new Map([["kept", agent.image], ["gone", agent.image]]);
  await writeImages(join(workspace.path, fileNameOf(box), "journal"), images);
  const checkWith = (id) =>
    checkData(workspace.path, {
      grid: {
        boxes: [box],
        agents: new Map([[id, { id, box, type: "reminder", attrs: {}, routes: new Map() }]]),
      },
      definitions: new Map([["reminder", reminder("due")]]),
    });
  const [kept, ...others] = verdictLines(await checkWith("kept"));
  assertMatch(kept, /: kept can read its data/);
  assertEquals(others, [
    `${box}: warning: nothing will serve the data of gone, which the grid file no longer names`,
  ]);
  await assertRejects(() => checkWith("renamed"), Error, "it has only data of kept, gone, which");
});
