import { assertEquals } from "@std/assert";
import { z } from "zod";
import { parseGrid } from "../../../core/config/parse.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import { roleOf } from "../../../core/grid/parts.ts";
import { mail, makeHost } from "../../../tests/rigs/hosts.ts";
import { executorOf } from "./executor.ts";
import { journalOf } from "../log/journal.ts";
import { besideJournal } from "../../../tests/rigs/executor.ts";
import { agentIn } from "../../../core/host/inner_view.ts";

const worker = defineAgent({
  type: "worker",
  protocol: { begin: z.object({}), spoil: z.object({}) },
  activities: { job: { input: z.int(), output: z.string(), concurrency: 2 } },
  record: z.int(),
  durable: () => ({ done: [] as number[] }),
  apply: ({ done }, job) => void done.push(job),
  on: {
    begin: (_state, _message, ctx) => [1, 2, 3, 4].forEach((job) => ctx.run("job", job)),
    spoil() {
      throw new Error("spoilt");
    },
  },
  onResult: {
    job(_state, result, ctx, job) {
      if (result.ok && result.value === "bad") throw new Error("bad");
      ctx.append(job);
    },
  },
});

/** An executor whose agent has thrown while jobs 1 and 2 run. The test plays its group, and the driver of its attempts. */
function afterThrow() {
  const boxes = [1, 2, 3].map((port) => `127.0.0.1:${port}`);
  const { grid } = parseGrid(
    JSON.stringify({ agents: { w: { type: "worker", boxes } } }),
    "grid.json",
  );
  const { id, attrs } = grid.agents.values().find(({ type }) => roleOf(type) === "executor");
  const journal = journalOf(worker);
  const state = journal.initial();
  const executor = besideJournal(executorOf(worker, grid, new Map()), state);
  const host = makeHost({ [id]: { type: executor.type, attrs } }, [executor], {
    isClient: (other) => other !== id,
  });
  host.boot(0);
  const [asked, started, running] = [[], [], new Map()];
  function step(input) {
    const { sends, outputs } = host.step(0, [input]);
    asked.push(...sends.filter(({ message }) => message.command ?? message.operation));
    for (const { output: { output } } of outputs) {
      if (output.type !== "start" || running.get(output.input)?.run === output.run) continue;
      running.set(output.input, output);
      started.push(output.input);
    }
  }
  function answer(count = Infinity) {
    while (count-- > 0 && asked.length > 0) {
      const { to, message } = asked.shift();
      const result = structuredClone(journal.apply(state, (message.command ?? message).operation));
      const reply = message.command
        ? { type: "result", outcome: { kind: "applied", result } }
        : { type: message.type === "look" ? "looked" : "leaderResult", result };
      step(mail(to, id, { ...reply, id: message.id }));
    }
  }
  function lead(answers = Infinity) {
    step(mail(attrs.replica, id, { type: "leading", leads: true }));
    answer(answers);
  }
  function end(job: number, value = "fine") {
    const { id: attempt, run } = running.get(job);
    running.delete(job);
    step({
      kind: "device",
      agent: id,
      event: { device: "activity", event: { type: "done", id: attempt, run, value } },
    });
  }
  lead();
  for (const type of ["begin", "spoil"]) {
    step(
      mail("w", id, {
        type: "ovid.mail",
        door: `w/at/${boxes[0]}`,
        from: "guest",
        message: { type },
        number: 0,
        term: 0,
      }),
    );
    answer();
  }
  assertEquals([started, agentIn(host.inspect(id))], [[1, 2], undefined]);
  return { started, lead, answer, end, done: () => agentIn(host.inspect(id)).state.durable.done };
}

Deno.test("an attempt that ends at any moment of a rebuild runs once, and the others keep their room", () => {
  for (const answers of [0, 1, 2, 3]) {
    const { started, lead, answer, end, done } = afterThrow();
    lead(answers);
    end(2);
    answer();
    assertEquals([started, done()], [[1, 2, 3], [2]], `after ${answers} answers`);
  }
});

Deno.test("a kept result outlasts the throw of another one's handler", () => {
  const { started, lead, end, done } = afterThrow();
  end(1, "bad");
  end(2);
  lead();
  lead();
  assertEquals([started, done()], [[1, 2, 3, 4], [2]]);
});
