// The customers and the operator of the model. They ask one thing at a time, as the client library
// and `ovid work` would, and write down when each was sent and acknowledged.

import { z } from "zod";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { Dice } from "../repairs/dice.ts";
import { resultList } from "./agent.ts";
import type { Command, History, Job } from "./history.ts";
import type { Service } from "./service.ts";

export type Order = Pick<Command, "action" | "target">;

export interface OperatorOptions {
  readonly seed: number;
  readonly tell: (line: string) => void;
  /** For canaries: what the service does in place of the command that is written down. */
  readonly misread?: (order: Order, jobs: readonly Job[]) => readonly Order[];
}

const failingPage = z.object({ items: z.array(z.object({ id: z.string() })) });

export class Operator {
  readonly #history: History;
  readonly #service: Service;
  readonly #options: OperatorOptions;
  readonly #dice: Dice;
  readonly #ids = new Map<Job, string>();

  constructor(history: History, service: Service, options: OperatorOptions) {
    this.#history = history;
    this.#service = service;
    this.#options = options;
    this.#dice = new Dice(options.seed, "operator");
  }

  submit(key: string, tenant: string): void {
    const { jobs } = this.#history;
    const number = jobs.length;
    const job = { number, key, tenant, from: this.#service.now, to: Infinity, results: [] };
    jobs.push(job);
    this.#options.tell(`submit job ${number} of ${key} for ${tenant}`);
    const { id } = this.#service.ask({ type: "submit", key, tenant, job: number });
    this.#ids.set(job, String(id));
    job.to = this.#service.now;
  }

  /** Acts on one job. It prefers those for which a wrong effect would show. */
  actOnOne(action: Command["action"]): void {
    const history = this.#history;
    const { now } = this.#service;
    const open = history.jobs.filter((job) => history.isOpen(job, now));
    const held = open.filter((job) => history.isHeld(job, now));
    const begun = open.filter((job) => history.attemptsOf(job).length > 0);
    const choices = [action === "hold" ? [] : held, begun, open]
      .find((jobs) => jobs.length > 0 && !this.#dice.oneIn(4));
    this.command({ action, target: this.#dice.pick(choices ?? history.jobs) });
  }

  /** As `release --all` and then `retry --failing`, at the end of an outage. */
  releaseAndRetry(): void {
    this.command({ action: "release", target: "all" });
    const { items } = failingPage.parse(this.#service.ask({ type: "ovid.failing", limit: 100 }));
    for (const [target, id] of this.#ids) {
      if (!items.some((item) => item.id === id)) continue;
      this.command({ action: "retry", target }, { ifFailing: true });
    }
  }

  /** Releases the holds that it knows of, and no others. */
  releaseEverything(): void {
    for (const target of ["all", ...this.#history.jobs] as const) {
      if (this.#history.isHeld(target, Infinity)) this.command({ action: "release", target });
    }
  }

  command(order: Order, fields: { readonly ifFailing?: true } = {}): void {
    const { commands, jobs } = this.#history;
    const { action, target } = order;
    const { tell, misread } = this.#options;
    const command = { action, target, from: this.#service.now, to: Infinity };
    commands.push(command);
    tell(`${action} ${target === "all" ? "--all" : `job ${target.number}`}`);
    const [answer] = (misread?.(order, jobs) ?? [order]).map((each) => this.#send(each, fields));
    command.to = this.#service.now;
    const hasDoneNothing = answer !== undefined && target !== "all" &&
      (answer.work === undefined || answer.isSkipped === true);
    if (hasDoneNothing) commands.pop();
    tell(hasDoneNothing ? "that has done nothing" : "that is acknowledged");
  }

  /** Asks for the results of the jobs that have none yet. */
  readResults(): void {
    const waiting = this.#history.jobs.filter(({ results }) => results.length === 0);
    for (const key of new Set(waiting.map(({ key }) => key))) {
      const all = resultList.parse(this.#service.ask({ type: "report", key }).results);
      for (const job of this.#history.jobs.filter((each) => each.key === key)) {
        job.results = all.filter((each) => each.job === job.number).map(({ result }) => result);
      }
    }
  }

  #send({ action, target }: Order, fields: object): AnyMessage {
    const which = target === "all"
      ? { work: "deliver", isAll: true }
      // Without its key, an action goes from shard to shard.
      : { work: this.#ids.get(target), ...this.#dice.oneIn(2) && { key: target.key } };
    return this.#service.ask({ type: "ovid.work", action, ...which, ...fields });
  }
}
