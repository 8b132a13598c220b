// Awaited signals under faults: each wait has one winner, and every other sender is told.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { z } from "zod";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { StepFailedError } from "../../core/workflow/flow.ts";
import { defineScriptedClient, OperationError, simulate, SimulationError } from "../../sim/mod.ts";

const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];
const places = [{ box: boxes[0] }, { boxes }, { boxes, shard: { by: "key", into: 2 } }];
const vote = z.object({ seat: z.int(), by: z.string() });
const seats = [0, 1, 2, 3];

/** Fills seat 0, then 1 and 2 side by side, then 3 unless it times out. Returns the winners. */
const electionOf = (isAwaited: boolean) =>
  defineWorkflow({
    type: "election",
    input: z.null(),
    output: z.array(z.string().nullable()),
    activities: { count: { input: z.null(), output: z.null() } },
    signals: { vote },
    awaited: isAwaited ? ["vote"] : [],
    *run(flow) {
      function* fill(seat, options = {}) {
        const accept = (each) => each.seat === seat;
        while (true) {
          const got = yield* flow.signal("vote", { ...options, ...isAwaited && { accept } });
          if (got === undefined || accept(got)) return got?.by ?? null;
        }
      }
      const first = yield* fill(0);
      try {
        yield* flow.run("count", null);
      } catch (error) {
        flow.expect(error, StepFailedError);
      }
      const pair = yield* flow.all([fill(1), fill(2)]);
      return [first, ...pair, yield* fill(3, { timeoutMs: 300 })];
    },
  });

/** Sends a vote from one run to another, and returns whether it has counted. */
const proxy = defineWorkflow({
  type: "proxy",
  input: vote,
  output: z.boolean(),
  protocol: { vote: vote.extend({ key: z.string() }), run: z.object({ status: z.string() }) },
  asks: { vote: "run" },
  *run(flow, input) {
    try {
      yield* flow.ask("elections", { type: "vote", key: "e", ...input });
      return true;
    } catch (error) {
      if (flow.expect(error, StepFailedError).code === "unexpected") return false;
      throw error;
    }
  },
});

function* send(client, input) {
  if (client.random() < 0.3) {
    return (yield* client.ask("proxies", { type: "start", key: input.by, input, wait: true }))
      .output;
  }
  try {
    yield* client.ask("elections", { type: "vote", key: "e", ...input });
    return true;
  } catch (error) {
    if (!(error instanceof OperationError) || error.code !== "unexpected") throw error;
    assert(error.certain, "the refusal is certain");
    return false;
  }
}

/** The model: a vote succeeds if and only if it is the winner of its seat. */
const voterOf = (outcomes: Set<boolean>) =>
  defineScriptedClient({
    name: "voter",
    clients: [2, 3],
    *run(client) {
      yield* client.ask("elections", { type: "start", key: "e", input: null });
      const votes = [];
      let run;
      do {
        const input = { seat: client.pick(seats), by: `${client.name}.${votes.length}` };
        votes.push({ ...input, hasCounted: yield* send(client, input) });
        yield* client.sleep(client.pick([0, 0, 100]));
        run = yield* client.ask("elections", { type: "status", key: "e" });
      } while (run.status !== "done");
      for (const { seat, by, hasCounted } of votes) {
        outcomes.add(hasCounted);
        assertEquals(hasCounted, run.output[seat] === by, `the answer to ${by} is untrue`);
      }
    },
  });

const gridOf = (isAwaited: boolean, place: object, outcomes = new Set<boolean>()) => ({
  agents: {
    elections: { type: electionOf(isAwaited), ...place },
    proxies: { type: proxy, ...place },
  },
  simulation: {
    workload: { type: "generated", clients: [0, 0] },
    scriptedClients: [voterOf(outcomes)],
  },
});

Deno.test("a vote succeeds only if it wins its seat, on one box, on three and in shards", async () => {
  for (const place of places) {
    const outcomes = new Set<boolean>();
    await simulate(gridOf(true, place, outcomes), { runs: 6, shrink: false });
    assertEquals(outcomes, new Set([true, false]));
  }
});

Deno.test("canary: buffered votes succeed although they have lost", async () => {
  const grid = gridOf(false, places[0]);
  const { failure } = await assertRejects(
    () => simulate(grid, { runs: 8, shrink: false }),
    SimulationError,
  );
  assertMatch(failure, /the answer to voter.* is untrue/);
});

Deno.test("generated clients get past approvals of a revision, and the story shows refusals", async () => {
  const type = defineWorkflow({
    type: "review",
    input: z.null(),
    output: z.null(),
    progress: z.object({ revision: z.int() }),
    signals: {
      decide: z.object({ revision: z.int().meta({ examples: [1] }), approve: z.boolean() }),
    },
    awaited: ["decide"],
    *run(flow) {
      for (let revision = 701; revision <= 704; revision++) {
        flow.progress({ revision });
        yield* flow.signal("decide", { accept: (each) => each.revision === revision });
      }
      throw new TypeError("a bug after four decisions");
    },
  });
  const stories = [];
  for (const seed of [1, 101, 201]) {
    const grid = { agents: { reviews: { type, ...places[0] } } };
    const { failure, story } = await assertRejects(
      () => simulate(grid, { seed, runs: 5, shrink: false }),
      SimulationError,
    );
    assertMatch(failure, /a bug after four decisions/);
    stories.push(...story);
  }
  assertMatch(stories.join("\n"), /decide .*=> step 1 \(signal decide\) is done/);
  assertMatch(stories.join("\n"), /decide .*=> refuse unexpected/);
});
