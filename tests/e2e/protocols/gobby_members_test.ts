// Changes the replicas of Gobby's data on real processes, while programs count under a lock: a spare replaces a replica
// whose box is gone for good, and a replica that has lost its disk joins again by itself.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { GobbyClient } from "../../../client/gobby.ts";
import { OperationError } from "../../../core/messages/operation_error.ts";
import { GobbyBoxes } from "../shared/gobby_support.ts";
import { freePorts, Running } from "../shared/support.ts";
import { eventually } from "../../eventually.ts";

/** Increments a number under a lock, again and again, and counts the results. */
class Counter {
  done = 0;
  unknown = 0;
  readonly #work: Promise<void>;
  #ended = false;

  constructor(boxes: GobbyBoxes) {
    this.#work = this.#count(boxes);
  }

  async #count(boxes: GobbyBoxes): Promise<void> {
    await using gobby = boxes.client({ sessionTtlMs: 5000, deadlineMs: 60_000 });
    while (!this.#ended) {
      try {
        await using lock = await gobby.lock("lock", { waitMs: 60_000 });
        const before = Number((await gobby.get("counter"))?.value ?? "0");
        await gobby.put("counter", `${before + 1}`, { fence: lock });
        this.done++;
      } catch (error) {
        if (!(error instanceof OperationError)) throw error;
        if (!error.certain) this.unknown++;
      }
    }
  }

  async more(what: string): Promise<void> {
    const wanted = this.done + 10;
    await eventually(`increments ${what}`, () => this.done >= wanted, 60_000);
  }

  async end(): Promise<void> {
    this.#ended = true;
    await this.#work;
  }
}

/** Without r3 for good, the group survives the loss of one more disk, that of r1. */
async function takeInAgain(
  boxes: GobbyBoxes,
  more: (what: string) => Promise<unknown>,
): Promise<void> {
  await using gobby = boxes.client({ deadlineMs: 20_000 });
  await boxes.kill("locks/s1");
  await boxes.loseDisk("locks/s1");
  // The lease needs three of the five servers: s2 and s4 alone are not enough.
  boxes.start("locks/s1");
  await eventually(
    "r1 to be a member again",
    async () =>
      (await statesOf(gobby)).join() === "present,present,silent spare,present,silent spare",
    60_000,
  );
  await more("after a lost disk");
}

/** The state of each replica. */
async function statesOf(gobby: GobbyClient): Promise<string[]> {
  const { replicas } = await gobby.members();
  return replicas.map(({ isMember, state }) => isMember ? state : `${state} spare`);
}

const changeMembers = (boxes: GobbyBoxes, ...args: string[]) =>
  boxes.gobby(["members", ...args, "--timeout", "20000"]);

for (const engine of ["paxos_member", "vr_replica"]) {
  Deno.test({
    name:
      `ovid gobby members: a spare replaces a ${engine} whose box is gone, a lost disk is taken in again`,
    async fn() {
      await using boxes = new GobbyBoxes({ file: "grid_with_spares.json", engine });
      // The last spare runs only for the birth of the grid.
      await boxes.startAll().up();
      await boxes.kill("locks/s5");
      await using gobby = boxes.client({ deadlineMs: 20_000 });
      await gobby.put("counter", "0");
      await eventually(
        "all to be there",
        async () =>
          (await statesOf(gobby)).join() === "present,present,present,present spare,silent spare",
        60_000,
      );
      const counters = [new Counter(boxes), new Counter(boxes)] as const;
      const more = (what: string) => Promise.all(counters.map((counter) => counter.more(what)));
      await more("at first");

      const refused = await changeMembers(boxes, "replace", "locks/r3", "locks/r5");
      assertEquals([refused.code, refused.stdout], [1, ""]);
      assertStringIncludes(refused.stderr, "locks/r5 does not answer");
      await boxes.kill("locks/s3");
      await boxes.loseDisk("locks/s3");
      const replaced = await changeMembers(boxes, "replace", "locks/r3", "locks/r4");
      assertEquals(replaced.code, 0, replaced.stderr);
      assertStringIncludes(replaced.stdout, "epoch 1\n");
      assertStringIncludes(replaced.stdout, "\nlocks/r3  spare, does not answer\nlocks/r4  member");
      await eventually(
        "the new member to say so",
        () => boxes.running.get("locks/s4")?.stderr.includes("r4 knows the new members") ?? false,
        60_000,
      );
      await more("with the spare");

      await takeInAgain(boxes, more);

      for (const counter of counters) await counter.end();
      const total = Number((await gobby.get("counter"))?.value);
      const [done, unknown] = counters.reduce(
        ([done, unknown], each) => [done + each.done, unknown + each.unknown],
        [0, 0],
      );
      assert(total >= done && total <= done + unknown, `${total} of ${done}, ${unknown} unknown`);
      console.log(`${engine}: ${done} increments, ${unknown} unknown, total ${total}`);
    },
  });
}

Deno.test("ovid gobby members add fails if the other boxes refuse that of the new member", async () => {
  await using boxes = new GobbyBoxes();
  await boxes.startAll().up();
  await boxes.kill("locks/s3");
  // The third box has moved, and the grid file of the others does not say so.
  const [moved = ""] = freePorts(1).map((port) => `127.0.0.1:${port}`);
  const grid = boxes.workspace.file("moved.json");
  const text = Deno.readTextFileSync(boxes.grid);
  Deno.writeTextFileSync(grid, text.replace(boxes.servers["locks/s3"] ?? "", moved));
  await using third = new Running(["box", grid, moved, "--supervised"]);
  await third.up();
  assertStringIncludes(third.stderr, "stands by");
  const { code, stderr } = await changeMembers(boxes, "add", "locks/r3");
  assertEquals(code, 1);
  assertStringIncludes(stderr, "locks/r3 does not answer");
});

Deno.test("ovid gobby members says what is wrong with a change", async () => {
  await using boxes = new GobbyBoxes();
  for (
    const args of [["swap", "locks/r1"], ["add"], ["replace", "locks/r1"], [
      "remove",
      "locks/r1",
      "locks/r2",
    ]]
  ) {
    assertEquals((await boxes.gobby(["members", ...args])).code, 2, args.join(" "));
  }
});

Deno.test("ovid gobby says what is wanted where nothing runs, and no file is there", async () => {
  await using boxes = new GobbyBoxes();
  const [s1 = ""] = Object.values(boxes.servers);
  const get = ["get", "a", "--timeout", "200"];
  for (
    const [args, wanted] of [
      [get, "Gobby needs more than half of its 3 boxes; to see what is wrong: ovid status "],
      [[...get, "--stale"], "Gobby needs one of its 3 boxes; "],
      [get, `Cannot dial ${s1}: connection refused`],
      [["restore", "nowhere"], 'Cannot restore "nowhere": there is no such file'],
    ] as const
  ) {
    const { code, stdout, stderr } = await boxes.gobby(args);
    assertEquals([code, stdout], [1, ""]);
    assertStringIncludes(stderr, wanted);
  }
  const { code, stderr } = await boxes.gobby([], "get a --timeout 200\n");
  assertEquals([code, stderr], [
    1,
    "Cannot use --timeout at the prompt, expected ovid gobby GRID --timeout MS\n",
  ]);
});
