// Chooses what generated clients ask of a workflow. A key runs once, and a cancellation ends it, so the usual choice would
// mostly meet ended runs. These clients start new ones, and tend to send the signals that runs, also children, wait for.

import { pick, type Random, randomInteger } from "../../core/random.ts";
import { rewindType } from "../../core/workflow/protocol.ts";
import type { Run } from "../../core/workflow/run.ts";
import type { Aim } from "./rivals.ts";

export type OpenRuns = (agent: string) => readonly (readonly [key: string, run: Run])[];

/** How often a request goes to any key, which may have ended or not begun; and starts a run, while few or many are open. */
const shares = { anyKey: 0.15, startAmongFew: 0.5, startAmongMany: 0.15 };

export class WorkflowRequests {
  readonly #random: Random;
  readonly #keys: number;
  readonly #openRuns: OpenRuns;
  /** These differ by seed, so that some let runs time out, and some let them finish. */
  readonly #cancelShare: number;
  readonly #signalShare: number;
  #started = 0;

  /** @param keys How many open runs are many. */
  constructor(random: Random, keys: number, openRuns: OpenRuns) {
    this.#random = random;
    this.#keys = keys;
    this.#openRuns = openRuns;
    this.#cancelShare = pick(random, [0, 0.05, 0.3]) ?? 0;
    this.#signalShare = pick(random, [0.1, 0.8, 0.8]) ?? 0;
  }

  /** One of `types`, and its key: that of the aim, if it has one. */
  next(types: readonly string[], { agent, key: aimed }: Aim): { type: string; key: string } {
    const random = this.#random;
    const open = this.#openRuns(agent);
    const [key, run] = aimed !== undefined
      ? open.find(([key]) => key === aimed) ?? [aimed]
      : random() < shares.anyKey
      ? [`key${randomInteger(random, 1, this.#started + 1)}`]
      : this.#chooseRun(open) ?? [];
    if (key === undefined) return { type: "start", key: `key${++this.#started}` };
    if (random() < this.#cancelShare) return { type: "cancel", key };
    const awaited = types.filter((type) =>
      run?.steps.some(({ kind, name, end }) =>
        kind === "signal" && name === type && end === undefined
      )
    );
    const isAwaited = awaited.length > 0 && random() < this.#signalShare;
    return {
      type: pick(
        random,
        isAwaited ? awaited : types.filter((type) => type !== "cancel" && type !== rewindType),
      ) ??
        "status",
      key,
    };
  }

  #chooseRun(open: ReturnType<OpenRuns>): ReturnType<OpenRuns>[number] | undefined {
    const share = open.length < this.#keys ? shares.startAmongFew : shares.startAmongMany;
    return this.#random() < share ? undefined : pick(this.#random, open);
  }
}
