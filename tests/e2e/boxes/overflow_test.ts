// A stack overflow can strike at any call inside a method of `ctx`, and leave its work half done.
// So each method is called at each depth near the limit, on real boxes with real stores.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { AgentClient } from "../../../client/mod.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { calls } from "./overflow/diver.ts";

/** A method has enough room once this many calls in a row have returned. */
const returnsMin = 3;

for (const placement of ["box", "boxes"]) {
  Deno.test(`with ${placement}, a stack overflow inside ctx fails only its step`, async () => {
    await using site = new RealBoxes({ boxes: 1 });
    const { addresses, addresses: [box], grid } = site;
    site.workspace.copy("tests", "e2e", "boxes", "overflow");
    site.writeFile(grid, {
      diver: {
        type: "./diver.ts",
        activities: "./activities.ts",
        routes: { self: ["diver"] },
        [placement]: placement === "box" ? box : addresses,
      },
    });
    site.startBox(box, "--new");
    await site.whole();
    const client = site.adopt(
      new AgentClient({ agent: "diver", boxes: addresses, deadlineMs: 60_000 }),
    );
    const ask = (message) => Promise.race([client.ask(message), site.crash]);

    const steps = new Map<string, number>();
    let activities = 0;
    for (const method of Object.keys(calls)) {
      /** Returns whether the call has returned. */
      const dive = async (margin: number, catches: boolean): Promise<boolean> => {
        try {
          const { hasThrown } = await ask({ type: "dive", key: method, method, margin, catches });
          // The step can only succeed after an overflow if that has struck before the method began.
          if (method === (hasThrown ? "cancel" : "run")) activities++;
          const isDeleted = method === "delete" && !hasThrown;
          steps.set(method, isDeleted ? 0 : (steps.get(method) ?? 0) + 1);
          return !hasThrown;
        } catch (error) {
          assertMatch(error.message, /Maximum call stack size exceeded/, site.lastLines());
          return false;
        }
      };
      // The first call compiles the method, which takes far more of the stack than running it.
      assert(await dive(2000, false), method);
      for (let margin = 0, returns = 0; returns < returnsMin; margin++) {
        returns = await dive(margin, margin % 2 === 0) ? returns + 1 : 0;
      }
    }

    const verify = async () => {
      for (const [key, count] of steps) {
        assertEquals((await ask({ type: "read", key })).steps, count, key);
      }
      assertStringIncludes(await site.fine("status", grid), ` ${activities} activities`);
    };
    await verify();
    await site.fine("compact", grid);
    await site.stop(box, "SIGKILL");
    site.startBox(box);
    await site.whole();
    await verify();
    assert(!/damaged|salvage|was stopped/.test(site.logs), site.lastLines());
  });
}
