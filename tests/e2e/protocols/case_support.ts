// Shared code of the exact cases on real processes: the boxes of a test's grid, each a process, with links between them
// on which mail is lost or late if the case wants it.

import type { Json } from "../../../core/data/data.ts";
import { compareBytes } from "../../../core/id.ts";
import { seededRandom } from "../../../core/random.ts";
import { formatControl } from "../../../cli/shell/terminal.ts";
import { FaultyWay, type MailFaults, type Toll } from "../shared/faulty_way.ts";
import type { Running } from "../shared/support.ts";
import { eventually } from "../../eventually.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

/** A generous time limit: a case should not fail because the machine is busy. */
export const withinMs = 120_000;

/** Runs cases in parallel, each as a step with its name: most of the time they wait for lost or late mail. */
export async function sideBySide(
  t: Deno.TestContext,
  cases: Readonly<Record<string, () => Promise<void>>>,
): Promise<void> {
  // Parallel steps cannot tell their resources apart; the test around them checks that nothing is left.
  const apart = { sanitizeOps: false, sanitizeResources: false, sanitizeExit: false };
  const steps = Object.entries(cases);
  await Promise.all(steps.map(([name, fn]) => t.step({ name, fn, ...apart })));
}

/** An agent, as in a grid file. */
export interface CaseAgent {
  readonly type: string;
  readonly box: string;
  readonly attrs: { readonly [name: string]: Json };
  readonly routes?: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** See the top of this file. */
export class CaseBoxes extends RealBoxes {
  /** How much mail between boxes was lost or late. */
  readonly toll: Toll = { lost: 0, late: 0 };
  /** The links by dialling box, then by dialled box. */
  readonly #ways = new Map<string, Map<string, FaultyWay>>();
  readonly #ids: ReadonlyMap<string, string>;
  readonly #seeds = seededRandom(1n);
  /** A box that ended by itself, and its output. */
  #fallen: string | undefined;

  constructor(agents: Readonly<Record<string, CaseAgent>>, faults?: MailFaults) {
    const boxes = [...new Set(Object.values(agents).map(({ box }) => box))];
    super({ boxes, grid: "case.json", supervised: true });
    const withRoutes = Object.entries(agents).map(([id, agent]) => [id, { routes: {}, ...agent }]);
    this.writeFile(this.grid, Object.fromEntries(withRoutes));
    this.#ids = new Map(Object.entries(agents).toReversed().map(([id, { box }]) => [box, id]));
    if (faults === undefined) return;
    for (const from of boxes) {
      // A box dials the boxes whose ids sort below its own.
      const dialled = boxes.filter((to) => compareBytes(to, from) < 0);
      const ways = dialled.map((to) =>
        [to, this.adopt(this.wayTo(to, faults, this.toll))] as const
      );
      this.#ways.set(from, new Map(ways));
    }
  }

  /** The first agent of a box. */
  idAt(box: string): string | undefined {
    return this.#ids.get(box);
  }

  /** Opens a way to a box, which the caller must dispose of. */
  wayTo(box: string, faults: MailFaults, toll: Toll): FaultyWay {
    const random = seededRandom(BigInt(Math.floor(this.#seeds() * 2 ** 32)));
    return new FaultyWay({ target: Number(box.split(":")[1]), faults, toll, random });
  }

  /** Starts a box, whose links take the faulty ways. */
  start(box: string, ...flags: readonly string[]): Running {
    const detours = Array.from(
      this.#ways.get(box) ?? [],
      ([to, { port }]) => `${to}=127.0.0.1:${port}`,
    );
    const at = detours.length === 0 ? [] : ["--at", detours.join(",")];
    const running = this.startBox(box, ...at, ...flags);
    running.process.status.then(({ code, signal }) => {
      // A box that is killed on purpose ends by a signal.
      if (signal === null && code !== 0) {
        this.#fallen ??= `${box} ended by ${code}: ${running.stderr}`;
      }
    });
    return running;
  }

  /** How often a box has logged `words`. */
  count(box: string, words: string): number {
    return this.logOf(box).split(words).length - 1;
  }

  /** Types a line at the terminal of a box's agent. */
  async type(box: string, line: string): Promise<void> {
    await this.running.get(box)?.type(formatControl({ line }));
  }

  /** Waits for a condition that the case must reach. */
  until<T>(
    what: string,
    condition: () => T | undefined | false | Promise<T | undefined | false>,
  ): Promise<T> {
    const unlessFallen = () => {
      if (this.#fallen !== undefined) {
        throw new Error(`Waited for ${what}, and box ${this.#fallen}`);
      }
      return condition();
    };
    return eventually(what, unlessFallen, withinMs);
  }

  /** A file that an agent of a box has written; undefined if the file does not exist. */
  fileOf(box: string, path: string): string | undefined {
    try {
      return Deno.readTextFileSync(this.#pathOf(box, path));
    } catch {
      return undefined;
    }
  }

  removeFile(box: string, path: string): void {
    if (this.fileOf(box, path) !== undefined) Deno.removeSync(this.#pathOf(box, path));
  }

  #pathOf(box: string, path: string): string {
    return `${this.folderOf(box)}/files/${path}`;
  }
}
