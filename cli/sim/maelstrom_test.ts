import { assert, assertEquals, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { fc } from "../../tests/rigs/fast_check.ts";
import { parseCall, UsageError } from "../shell/command.ts";
import { command, quantiles } from "./maelstrom.ts";
import { NodeLogs } from "./maelstrom_logs.ts";
import { readOptions } from "./maelstrom_options.ts";

/** The options of a command line, and its warnings. */
async function read(line: string | readonly string[]) {
  const words = typeof line === "string" ? line.split(" ").filter((word) => word !== "") : line;
  const [warnings, error] = [[] as string[], console.error];
  console.error = (warning: string) => warnings.push(warning.replace("ovid: warning: ", ""));
  try {
    const call = parseCall(command, ["--bin", Deno.execPath(), ...words]);
    assert(call !== undefined);
    return { ...await readOptions(call), warnings };
  } finally {
    console.error = error;
  }
}

const spread = "-w broadcast --time-limit 20 --rate 100";
const append = "-w txn-list-append --time-limit";
const raft = "-w lin-kv --node-count 3 --time-limit";

/**
 * The flags of the command lines in Maelstrom's tutorial, without --bin, and how often each occurs.
 */
const tutorial: Readonly<Record<string, number>> = {
  "-w echo --time-limit 5": 1,
  "-w echo --nodes n1 --time-limit 10 --log-stderr": 5,
  "-w echo --nodes n1 --time-limit 10": 2,
  "-w echo --time-limit 10": 1,
  "-w broadcast --time-limit 5 --log-stderr": 2,
  "-w broadcast --time-limit 5 --rate 10": 3,
  "-w broadcast --time-limit 10 --nemesis partition --log-stderr": 1,
  [spread]: 2,
  [`${spread} --node-count 25`]: 1,
  [`${spread} --node-count 25 --topology line`]: 1,
  [`${spread} --node-count 25 --topology line --latency 10`]: 1,
  [`${spread} --node-count 25 --topology grid --latency 10`]: 1,
  [`${spread} --node-count 25 --topology grid --latency 100`]: 1,
  [`${spread} --node-count 25 --topology grid --latency 100 --latency-dist exponential`]: 1,
  [`${spread} --node-count 25 --topology total --latency 100`]: 1,
  [`${spread} --node-count 25 --topology tree4 --latency 100`]: 1,
  "-w broadcast --time-limit 20 --nemesis partition": 1,
  "-w broadcast --time-limit 20 --topology tree4 --nemesis partition": 2,
  "-w g-set": 1,
  "-w g-set --time-limit 10": 1,
  "-w g-set --time-limit 10 --rate 100": 1,
  "-w g-set --time-limit 30 --rate 10 --nemesis partition": 1,
  "-w g-set --time-limit 20 --rate 10": 1,
  "-w g-counter --time-limit 20 --rate 10": 1,
  "-w pn-counter --time-limit 20 --rate 10": 2,
  "-w pn-counter --time-limit 30 --rate 10 --nemesis partition": 1,
  [`${append} 10 --log-stderr --node-count 1`]: 2,
  [`${append} 10 --node-count 1`]: 1,
  [`${append} 30 --node-count 1 --concurrency 10n --rate 100`]: 2,
  [`${append} 10 --node-count 2`]: 2,
  [`${append} 10 --node-count 2 --rate 100`]: 9,
  [`${append} 10 --node-count 2 --rate 1`]: 1,
  [`${append} 10 --node-count 2 --rate 10`]: 1,
  [`${append} 10 --node-count 2 --rate 100 --consistency-models serializable`]: 1,
  "-w lin-kv --time-limit 10 --rate 10 --node-count 1 --concurrency 2n": 1,
  "-w lin-kv --time-limit 10 --node-count 2 --rate 10 --concurrency 2n": 1,
  [`${raft} 10 --concurrency 2n --rate 10`]: 1,
  [`${raft} 10 --concurrency 2n`]: 3,
  [`${raft} 10 --concurrency 2n --rate 0 --log-stderr`]: 4,
  [`${raft} 10 --concurrency 2n --rate 5`]: 3,
  [`${raft} 60 --concurrency 2n --rate 1 --nemesis partition`]: 1,
  [`${raft} 60 --concurrency 10n --rate 100 --nemesis partition --nemesis-interval 3 --test-count 5`]:
    1,
  [`${raft} 10 --concurrency 2n --rate 100`]: 2,
  [`${raft} 30 --concurrency 2n --rate 1 --nemesis partition --nemesis-interval 10`]: 1,
  [`${raft} 60 --concurrency 4n --rate 30 --nemesis partition --nemesis-interval 10 --test-count 10`]:
    1,
};

Deno.test("ovid maelstrom takes the 75 command lines of Maelstrom's tutorial without a warning", async () => {
  let accepted = 0;
  for (const [line, times] of Object.entries(tutorial)) {
    assertEquals((await read(line)).warnings, [], line);
    accepted += times;
  }
  assertEquals(accepted, 75);
});

Deno.test("ovid maelstrom has Maelstrom's defaults", async () => {
  const { workload, ids, timeLimitMs, rate, clientCount, partitionMs, killMs } = await read(
    "--nemesis partition",
  );
  assertEquals(workload, (await read("-w lin-kv")).workload);
  assertEquals(ids, ["n0", "n1", "n2", "n3", "n4"]);
  assertEquals([timeLimitMs, rate, clientCount, partitionMs, killMs], [
    60_000,
    5,
    5,
    10_000,
    undefined,
  ]);
});

Deno.test("ovid maelstrom reads names, faults and fractions", async () => {
  const file = Deno.makeTempFileSync();
  try {
    Deno.writeTextFileSync(file, "\ufeffa\r\n\r\nb\r\n");
    const named = await read(["--nodes-file", file, "--nodes", "c, d", "-n", "e", "--node", "f"]);
    assertEquals([named.ids.join(""), named.clientCount, named.warnings], ["abcdef", 6, []]);
  } finally {
    Deno.removeSync(file);
  }
  const { rate, partitionMs, killMs, pauseMs } = await read(
    "--rate 2.5 --nemesis kill,pause --nemesis-interval 0.5",
  );
  assertEquals([rate, partitionMs, killMs, pauseMs], [2.5, undefined, 500, 500]);
});

Deno.test("ovid maelstrom says which flags have no effect", async () => {
  for (
    const [line, warning] of [
      ["-w echo --topology tree", "--topology has no effect on the workload echo"],
      [
        "--consistency-models read-committed",
        "--consistency-models has no effect on the workload lin-kv",
      ],
      ["--latency-dist uniform", "--latency-dist has no effect without --latency"],
      ["--nemesis-interval 3", "--nemesis-interval has no effect without --nemesis"],
      ["--node-count 1 --nemesis partition", "--nemesis partition has no effect on one node"],
      ["--node-count 2 --nodes a", "--nodes has no effect with --node-count"],
      ["--username root", "--username has no effect in Ovid"],
      ["--no-ssh", "--no-ssh has no effect in Ovid"],
    ] as const
  ) assertEquals((await read(line)).warnings, [warning]);
});

Deno.test("ovid maelstrom refuses wrong values with their cause", async () => {
  for (
    const [line, fault] of [
      ["--nodes a,a", "another node has that name"],
      ["--nodes c1", "a client or service has that name"],
      ["--nodes lin-kv", "a client or service has that name"],
      ["--nodes ../a", "use up to 64 letters"],
      ["--nodes a,", "use up to 64 letters"],
      ["--nemesis partition,kil", "Did you mean kill"],
      ["--rate 1,5", "expected a number from 0 to"],
      ["--nemesis kill --nemesis-interval 0", "expected a number from 0.01 to"],
    ] as const
  ) await assertRejects(() => read(line), UsageError, fault);
});

Deno.test("ovid maelstrom makes usable options or a usage error of any value", async () => {
  const flag = fc.constantFrom(
    "rate",
    "nemesis",
    "nemesis-interval",
    "nodes",
    "concurrency",
    "availability",
  );
  const pieces = fc.constantFrom(
    ..."0 1 25 . e - , n kill total x / \u001b NaN Infinity".split(" "),
    " ",
  );
  const value = fc.array(pieces, { maxLength: 5 }).map((all) => all.join(""));
  await fc.assert(
    fc.asyncProperty(flag, value, async (flag, value) => {
      const options = await read([`--${flag}=${value}`]).catch((error) => {
        assert(error instanceof UsageError && !error.message.includes("\u001b"), error);
      });
      if (options === undefined) return;
      const { rate, clientCount, availability, killMs = 1, ids } = options;
      assert(Number.isFinite(rate + killMs) && rate >= 0 && killMs > 0 && clientCount >= 1);
      assert(availability >= 0 && availability <= 1);
      assert(new Set(ids).size === ids.length && ids.every((id) => /^\w[^/ ]*$/.test(id)));
    }),
    { numRuns: 500 },
  );
});

Deno.test("quantiles() takes the ranks that Jepsen takes", () => {
  const values = Array.from({ length: 200 }, (_, index) => 199 - index);
  assertEquals(quantiles(values), { medianMs: 100, p95Ms: 190, p99Ms: 198, maxMs: 199 });
  assertEquals(quantiles([7]), { medianMs: 7, p95Ms: 7, p99Ms: 7, maxMs: 7 });
  assertEquals(quantiles([]), undefined);
});

Deno.test("NodeLogs replaces the logs of the run before, and ends one that is too long", () => {
  const dir = Deno.makeTempDirSync();
  try {
    Deno.writeTextFileSync(join(dir, "b.log"), "old\n");
    {
      using logs = new NodeLogs(dir, ["a", "b"], 8);
      for (const line of ["one", "two", "three", "four"]) logs.add("a", line);
    }
    assertEquals(["a.log", "b.log"].map((name) => Deno.readTextFileSync(join(dir, name))), [
      "one\ntwo\novid: this log is too long, the rest is dropped\n",
      "",
    ]);
  } finally {
    Deno.removeSync(dir, { recursive: true });
  }
});
