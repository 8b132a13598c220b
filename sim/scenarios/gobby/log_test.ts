import { assert, assertEquals, fail } from "@std/assert";
import { faultNames } from "../../../core/config/fault_kinds.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import { verySlow } from "../../../tests/rigs/slow.ts";
import { runScenario } from "../../search/run.ts";
import type { WorldEvent } from "../../world/event.ts";
import type { World } from "../../world/world.ts";
import { GobbyLog, type GobbyLogOptions } from "./log.ts";
import { gobbyScenario } from "./scenario.ts";

/**
 * A log of the replicas r1 and r2, each on a box of its name. Each event is a term, and is named by
 * its master.
 */
function logOfTwo() {
  const states = new Map<string, object>();
  const observers: ((event: WorldEvent) => void)[] = [];
  const world = {
    nowUs: 0,
    boxOf: (agent: string) => agent,
    observe: (observer: (event: WorldEvent) => void) => observers.push(observer),
    probe: (agent: string) => ({
      get state() {
        return states.get(agent);
      },
    }),
  };
  const [happened, undone]: [unknown[], unknown[]] = [[], []];
  const masterOf = (event: object) => "master" in event && event.master;
  const log = new GobbyLog({
    world: world as unknown as World,
    replicas: ["r1", "r2"],
    violated: fail,
    happened: ({ event }) => happened.push(masterOf(event)),
    undone: (event) => undone.push(masterOf(event)),
  } as Partial<GobbyLogOptions> as GobbyLogOptions);
  return {
    happened,
    undone,
    masters: () => log.of({ kind: "all" }, 1, Infinity).map(masterOf),
    tell(kind: "append" | "sync" | "crash", box: string) {
      if (kind === "crash") states.delete(box);
      for (const observer of observers) observer({ kind, box, atUs: 0, records: 1 } as WorldEvent);
    },
    execute(replica: string, ...masters: string[]) {
      const events = masters.map((master, index) => (
        { kind: "termBegun", revision: index + 1, term: index + 1, master }
      ));
      const gobby = { revision: events.length, history: { events, oldest: 1 } };
      states.set(replica, { application: { state: { gobby } } });
      log.catchUp();
    },
  };
}

Deno.test("GobbyLog: forgets a term that a crash undoes before the sync", () => {
  const { execute, tell, masters, happened, undone } = logOfTwo();
  execute("r1", "s3");
  tell("append", "r1");
  execute("r1", "s3", "s1");
  assertEquals([masters(), happened], [["s3", "s1"], ["s3"]]);
  tell("crash", "r1");
  assertEquals([masters(), undone], [["s3"], ["s1"]]);
  execute("r2", "s3", "s2");
  assertEquals([masters(), happened], [["s3", "s2"], ["s3", "s2"]]);
});

Deno.test("GobbyLog: keeps a term once the records before it are synced", () => {
  const { execute, tell, masters, happened, undone } = logOfTwo();
  tell("append", "r1");
  execute("r1", "s1");
  tell("append", "r1");
  tell("sync", "r1");
  tell("crash", "r1");
  execute("r2", "s2");
  assertEquals([masters(), happened, undone], [["s1"], ["s1"], []]);
});

Deno.test("GobbyLog: keeps a term that another replica has too", () => {
  const { execute, tell, masters, happened, undone } = logOfTwo();
  for (const replica of ["r1", "r2"]) {
    tell("append", replica);
    execute(replica, "s1");
  }
  tell("crash", "r1");
  tell("sync", "r2");
  assertEquals([masters(), happened, undone], [["s1"], ["s1"], []]);
});

Deno.test("GobbyLog: keeps what a replica has executed right before its crash", () => {
  const { execute, tell, masters } = logOfTwo();
  execute("r1", "s1");
  tell("crash", "r1");
  assertEquals(masters(), ["s1"]);
});

/**
 * Gives the first primary a slow disk, and cuts its power once it has executed something ahead of
 * that disk.
 */
function cutPowerBeforeSync(world: World): void {
  let [unsynced, revision, hasCrashed] = [0, 0, false];
  const revisionNow = () =>
    Number(
      fieldsOf(fieldsOf(fieldsOf(fieldsOf(world.stateOf("r1")).application).state).gobby).revision,
    );
  world.slow("box_s1", 0, 20);
  world.observe((event) => {
    if (event.kind === "append" && event.box === "box_s1") unsynced++;
    if (event.kind === "sync" && event.box === "box_s1") unsynced -= event.records;
    if (event.kind !== "mail" || event.to !== "box_s1" || unsynced === 0 || hasCrashed) return;
    revision = revisionNow();
    world.at(world.now, () => {
      if (hasCrashed || !(revisionNow() > revision)) return;
      hasCrashed = true;
      world.crash("box_s1");
    });
  });
}

verySlow.test("gobby: no client hears of what a primary executes before a power cut undoes it", () => {
  const changes = { without: faultNames, sizes: { engine: 0, wide: 0, spares: 0 } };
  const isUndone = [1n, 2n, 3n, 4n, 5n].some((seed) => {
    const result = runScenario(gobbyScenario, seed, { changes, world: cutPowerBeforeSync });
    assertEquals(result.verdict, "fine", result.failure);
    return "event undone by a crash" in result.counters;
  });
  assert(isUndone);
});
