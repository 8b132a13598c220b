// The changes of Gobby's boxes that the simulator tries. Users hold a lock and a watch all along, and read each other's
// writes. Two servers never own the lease at once, not even two of the same name.

import type { ServerState } from "../../agents/gobby/server/state.ts";
import { ownedLease } from "../../agents/lease/proposer.ts";
import { agentId, type BoxId } from "../../core/id.ts";
import { defineWorkload, type Workload } from "../../sim/workload/workload.ts";
import type { Changes } from "../../sim/search/plan.ts";
import type { Stage } from "../../sim/search/scenario.ts";
import {
  gobbyAsker,
  type GobbyNotification,
  resultOf,
  type RunnerScript,
  ScriptRunner,
} from "../../sim/scenarios/gobby/script_runner.ts";
import { a, b, c, d, e, f, type Trial } from "./change.ts";

const users = ["ann", "bob"];

/** All names that a server has at some time. */
const servers = Array.from({ length: 8 }, (_, index) => `locks/s${index + 1}`);

/** Longer than any outage of a run. */
const patienceMs = 600_000;

function requireOneMaster({ world, violated }: Stage<never>): void {
  const mastersOn = (box: BoxId) => {
    const clock = world.clock(box);
    const moment = { now: clock.now(world.nowUs), wallNow: clock.wallNow(world.nowUs) };
    return servers.filter((server) => {
      const state = world.staging?.stateOn(box, agentId(server)) as ServerState | undefined;
      return state && ownedLease(state.lease, moment);
    }).map((server) => `${server} on ${box}`);
  };
  world.observe((event) => {
    if (event.kind !== "note" || event.note.event !== "lease.acquired") return;
    const masters = world.grid.boxes.flatMap(mastersOn);
    if (masters.length > 1) violated(`${masters.join(" and ")} own the lease at once`);
  });
}

/** Counts up its own key until the change is over, and then looks at its lock. */
class User {
  /** The latest value that Gobby has acknowledged. */
  written = 0;
  /** The latest value of each key that its watch has told. */
  readonly watched = new Map<string, number>();
  isFinished = false;
  readonly #stage: Stage<never>;

  constructor(
    readonly name: string,
    stage: Stage<never>,
    all: () => User[],
    isOver: () => boolean,
  ) {
    this.#stage = stage;
    const runner: ScriptRunner = new ScriptRunner({
      world: stage.world,
      agent: name,
      box: name,
      script: () => this.#script(runner, all(), isOver),
      heard: (news) => this.#hear(news),
      crashed: () => stage.violated(`${name} has crashed`),
    });
    runner.wake();
  }

  *#script(runner: ScriptRunner, all: User[], isOver: () => boolean): RunnerScript {
    const { name: key } = this;
    const { violated } = this.#stage;
    runner.say({ type: "watch", id: 0, target: { kind: "prefix", prefix: "", only: "keys" } });
    const ask = { kind: "acquire", key, mode: "exclusive", waitMs: 0 };
    const granted = resultOf(yield { ask, session: true });
    if (granted === undefined || !("token" in granted)) return violated(`${key} gets no lock`);
    const fence = { lock: key, token: granted.token };
    for (let isLast = false; !isLast; yield { pauseMs: 120 }) {
      isLast = isOver();
      const put = resultOf(
        yield { ask: { kind: "put", key, value: `${this.written + 1}`, fence } },
      );
      if (put?.kind !== "stored" || put.version !== ++this.written) {
        violated(`write ${this.written} of ${key} under its lock gives ${JSON.stringify(put)}`);
      }
      for (const { name, written } of all.filter((other) => other !== this)) {
        const read = resultOf(yield { ask: { kind: "get", key: name } });
        if (read?.kind === "entry" && Number(read.entry?.value ?? 0) >= written) continue;
        violated(`${key} reads ${JSON.stringify(read)} after write ${written} of ${name}`);
      }
    }
    this.isFinished = true;
  }

  #hear(news: GobbyNotification): void {
    const { violated } = this.#stage;
    if (news.type === "watchEnded" || (news.type === "session" && news.state === "lost")) {
      violated(`${this.name} hears ${JSON.stringify(news)}`);
    }
    for (const event of news.type === "events" ? news.events : []) {
      if (event.kind !== "keyStored") continue;
      const { key, version } = event.entry;
      const last = this.watched.get(key);
      if (last !== undefined && version !== last + 1) {
        violated(`the watch of ${this.name} tells write ${version} of ${key} after ${last}`);
      }
      this.watched.set(key, version);
    }
  }
}

function workloadOf(last: readonly string[]): Workload {
  const attrs = { servers, sessionTtlMs: patienceMs, deadlineMs: patienceMs };
  return defineWorkload({
    sizes: {},
    definitions: [gobbyAsker],
    agents: () =>
      Object.fromEntries(users.flatMap((box) => [
        [box, { type: "gobby_asker", box, attrs: { client: `${box}_client` } }],
        [`${box}_client`, { type: "gobby_client", box, attrs }],
      ])),
    play(stage) {
      const { world } = stage;
      let isHealed = false;
      const hasArrived = () =>
        last.every((box, index) =>
          world.grid.agents.get(agentId(`locks/s${index + 1}`))?.box === box
        ) &&
        !world.grid.agents.has(agentId("locks/u1"));
      const all: User[] = users.map((name) =>
        new User(name, stage, () => all, () => isHealed && hasArrived())
      );
      const hasSeenAll = ({ watched }: User) =>
        all.every(({ name, written }) => watched.get(name) === written);
      requireOneMaster(stage);
      return {
        committed: () => all.reduce((sum, { written }) => sum + written, 0),
        done: () => all.every((user) => user.isFinished && hasSeenAll(user)),
        healed: () => isHealed = true,
      };
    },
  });
}

/** Gobby goes through these entries. */
export function gobbyTrial(
  entries: { boxes: string[]; attrs?: object }[],
  lost: string[] = [],
): Trial {
  return {
    grids: entries.map((entry) => ({ locks: { type: "gobby", ...entry } })),
    workload: workloadOf(entries.at(-1)?.boxes ?? []),
    lost,
  };
}

const through = (...lists: string[][]) => lists.map((boxes) => ({ boxes }));

/** Leases and sessions count on clocks that keep their pace. */
export const steadyClocks: Changes = { without: ["jump", "drift", "idle"] };

/** By what the change does. */
export const gobbyTrials: readonly [string, Trial][] = Object.entries({
  "grows Gobby, and shrinks it again": gobbyTrial(through([a, b, c], [a, b, c, d, e], [a, b, c])),
  "replaces a lost box of Gobby": gobbyTrial(through([a, b, c], [d, b, c]), [a]),
  "moves Gobby to other boxes": gobbyTrial(through([a, b, c], [d, e, f])),
  "shrinks Gobby to its last boxes": gobbyTrial(through([a, b, c, d, e], [c, d, e])),
  "grows Gobby from one box": gobbyTrial(through([a], [a, b, c])),
  "takes in the spares of Gobby": gobbyTrial([
    { boxes: [a, b, c, d], attrs: { replicas: 3 } },
    { boxes: [a, b, c, d] },
  ]),
});
