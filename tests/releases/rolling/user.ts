// A client that keeps the grid of project/ busy, and checks each answer against all that it was told before.

import { assertEquals } from "@std/assert";
import type { AgentClient } from "../../../client/mod.ts";
import { type Library, outputOf } from "./grid.ts";

const entityCount = 7;

export class User implements AsyncDisposable {
  /** The keys of all runs that it has started. */
  readonly runs: string[] = [];
  readonly #name: string;
  readonly #tallies: AgentClient;
  readonly #jobs: AgentClient;
  /** The acknowledged total of each of its entities. No other client writes them. */
  readonly #totals = new Map<string, number>();
  /** The keys of the runs that wait for their notes. */
  readonly #open: string[] = [];

  constructor(name: string, { AgentClient }: Library, boxes: readonly string[]) {
    this.#name = name;
    this.#tallies = new AgentClient({ agent: "tallies", boxes, deadlineMs: 120_000 });
    this.#jobs = new AgentClient({ agent: "jobs", boxes, deadlineMs: 120_000 });
  }

  /** Changes an entity, lists all, and starts a run. It leaves every other run open. */
  async round(): Promise<void> {
    const number = this.runs.length;
    const key = `${this.#name} ${number % entityCount}`;
    const expected = (this.#totals.get(key) ?? 0) + 1;
    const { total } = await this.#tallies.ask({ type: "add", key, owner: this.#name });
    assertEquals(total, expected, `the total of "${key}"`);
    this.#totals.set(key, expected);
    await this.checkEntities();

    const run = `${this.#name} run ${number}`;
    await this.#jobs.ask({ type: "start", key: run, input: "input" });
    this.runs.push(run);
    this.#open.push(run);
    if (number % 2 === 1) await this.#endOldestRun();
  }

  /** Reads its entities by a sorted list in several pages, and by a count. */
  async checkEntities(): Promise<void> {
    const where = { owner: this.#name };
    const query = { where, orderBy: { total: "desc" }, ask: { type: "get" }, limit: 3 } as const;
    const listed: [string, unknown][] = [];
    let after: string | undefined;
    do {
      const page = await this.#tallies.list({ ...query, ...after !== undefined && { after } });
      for (const { key, answer } of page.entities) listed.push([key, answer.total]);
      after = page.next ?? undefined;
    } while (after !== undefined);
    assertEquals(new Map(listed), this.#totals, `the list of ${this.#name}`);
    assertEquals(
      listed.map(([, total]) => total),
      [...this.#totals.values()].sort((a, b) => b - a),
    );
    assertEquals(await this.#tallies.count({ where }), this.#totals.size);
  }

  async endRuns(): Promise<void> {
    while (this.#open.length > 0) await this.#endOldestRun();
  }

  async #endOldestRun(): Promise<void> {
    const key = this.#open.shift() ?? "";
    await this.#jobs.ask({ type: "note", key, text: "note" });
    const { output, error } = await this.#jobs.ask({ type: "result", key });
    assertEquals(output ?? error, outputOf(key));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#tallies.close(), this.#jobs.close()]);
  }
}
