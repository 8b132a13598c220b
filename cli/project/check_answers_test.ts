import { assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { z } from "zod";
import { fileNameOf } from "../../admin/folders.ts";
import { writeImages } from "../../admin/offline/write_images.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { Stepper } from "../../tests/rigs/stepper.ts";
import { checkData } from "./check_data.ts";

const deskOf = (answer: string, keyedBy?: string) =>
  defineAgent({
    type: "desk",
    ...keyedBy && { keyedBy },
    protocol: { wait: z.object({ key: z.string(), acts: z.string() }), [answer]: z.object({}) },
    requests: { wait: answer },
    durable: z.object({ requests: z.array(z.string()).default([]) }),
    timers: ["due"],
    on: {
      wait({ durable }, { acts }, ctx) {
        if (acts.includes("alarm")) ctx.setAlarm("due", ctx.wallNow + 1000, acts);
        if (acts.includes("keep")) ctx.update({ requests: [...durable.requests, ctx.request] });
        if (acts.includes("answer")) ctx.answer({ type: answer });
      },
    },
    onTimer: { due() {} },
  });

for (const keyedBy of ["key", undefined]) {
  Deno.test(`checkData() counts the requests that wait for a renamed answer, keyed by ${keyedBy}`, async () => {
    using workspace = new Workspace();
    const agent = new Stepper(deskOf("done", keyedBy));
    for (const [at, acts] of ["alarm", "keep", "alarm keep", "alarm keep answer"].entries()) {
      agent.request("ann", at + 1, { type: "wait", key: "a", acts });
    }
    agent.request("ben", 1, { type: "wait", key: "a", acts: "keep" }, { key: "once" });
    const [id, box] = ["desks", "127.0.0.1:5000"];
    await writeImages(
      join(workspace.path, fileNameOf(box), "journal"),
      new Map([[id, agent.image]]),
    );
    const entry = { id, box, type: "desk", attrs: {}, routes: new Map() };
    const faultWith = async (answer: string) => {
      const [{ fault }] = await checkData(workspace.path, {
        grid: { boxes: [box], agents: new Map([[id, entry]]) },
        definitions: new Map([["desk", deskOf(answer, keyedBy)]]),
      });
      return fault;
    };
    assertEquals(await faultWith("done"), undefined);
    assertStringIncludes(await faultWith("renamed"), 'no longer has the answer "done" (4 requests');
  });
}
