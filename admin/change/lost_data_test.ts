import { assert, assertEquals } from "@std/assert";
import { pick, seededRandom } from "../../core/random.ts";
import { testSeed } from "../../tests/rigs/seed.ts";
import { afterDropping, afterHearing, readReport } from "./lost_data.ts";

const emptied = [{ id: "till", isLikelyToStore: true }, { id: "clock", isLikelyToStore: false }];
const blank = (id: string) => ({ id, former: [] });
const report = (id: string, ...agents: string[]) => ({ ...blank(id), agents });
const lossAfter = (...heard) =>
  heard.reduce((own, each) => afterHearing(own, each, emptied), blank("new")).loss;

Deno.test("an earlier disk has lost what another box remembers on it, and what a type declares", () => {
  assertEquals(lossAfter(report("old")), { id: "old", agents: ["till"] });
  assertEquals(lossAfter(report("old", "replica", "moved"))?.agents, ["till"]);
  assertEquals(lossAfter(report("old"), report("old", "clock"))?.agents, ["till", "clock"]);
  assertEquals(lossAfter(report("new", "till")), undefined);
  assertEquals(afterHearing(blank("new"), report("old"), emptied.slice(1)).loss, undefined);
});

Deno.test("the id of a loss accepts that loss, and no later one", () => {
  const first = afterHearing(blank("b"), report("a", "till"), emptied);
  assertEquals(afterDropping(first, ["b"]), first);
  const accepted = afterDropping(first, ["a"]);
  assertEquals(afterHearing(accepted, report("a", "till"), emptied).loss, undefined);
  const second = afterHearing(blank("c"), { ...accepted, agents: ["till"] }, emptied);
  assertEquals(afterDropping(second, ["a"]).loss, { id: "b", agents: ["till"] });
});

Deno.test("readReport() takes any JSON", () => {
  for (const json of [null, 1, [], { id: 1 }]) assertEquals(readReport(json), undefined);
  assertEquals(readReport({ id: "a", agents: 3, loss: {} }), report("a"));
});

/**
 * Plays one box and a peer. The model knows only which writes were acknowledged on which disk, and
 * which of them an operator has given up. Returns the first difference.
 */
function play(seed: number, hear = afterHearing): string | undefined {
  const random = seededRandom(BigInt(seed));
  const newDisk = (id: string) => ({ history: blank(id), agents: new Set<string>() });
  let disk = newDisk("0");
  let remembered = report("0");
  /** The disk with the data that are missed; undefined while none are. */
  let missed: typeof disk | undefined;
  for (let step = 1; step <= 30; step++) {
    const act = pick(random, ["write", "restart", "replace", "replace", "mount", "drop"]);
    if (act === "write") disk.agents.add(pick(random, emptied).id);
    if (act === "replace") {
      // The peer may not have heard of a write to the till.
      missed ??= disk;
      disk = newDisk(`${step}`);
    }
    if (act === "mount" && missed) [disk, missed] = [missed, undefined];
    if (act === "drop" && missed) {
      disk.history = afterDropping(disk.history, [missed.history.id]);
      missed = undefined;
    }
    disk.history = hear(disk.history, remembered, emptied);
    remembered = { ...disk.history, agents: [...disk.agents] };
    const { loss } = disk.history;
    if (loss?.id !== missed?.history.id) return `step ${step}: the loss is ${loss?.id}`;
    const unnamed = [...missed?.agents ?? []].find((agent) => !loss.agents.includes(agent));
    if (unnamed !== undefined) return `step ${step}: the loss omits ${unnamed}`;
  }
}

const seeds = Array.from({ length: 300 }, (_, at) => testSeed + at);

Deno.test("a loss lasts through any further disks, until its folder is back or it is dropped", () => {
  for (const seed of seeds) assertEquals(play(seed), undefined, `seed ${seed}`);
});

Deno.test("canary: the model finds a box that forgets a loss with its next empty disk", () => {
  const forgets = (own, heard, agents) => afterHearing(own, { ...heard, loss: undefined }, agents);
  assert(seeds.some((seed) => play(seed, forgets) !== undefined));
});
