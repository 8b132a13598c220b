// A backup's link to one box. A call fails when the link is lost, and the link is then dialled again.

import { ClientLink } from "../../client/link.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { OvidError } from "../../core/error.ts";
import { agentId, type BoxId } from "../../core/id.ts";
import type { Transport } from "../../transport/transport.ts";
import {
  type CallName,
  type InputOf,
  makeCallSchemas,
  type ResultOf,
} from "../../box/operator/backup/protocol.ts";

/** How long a box may take for a call, while it answers pings. */
const callMsMax = 20_000;

/** Why there can be no point for now. */
export class Unavailable extends OvidError {
  /**
   * @param kind `passing` may end at any moment. `lasting` needs a person, or much time. `refused` is a box that does
   * not admit this client. `damage` is that of a store or a file, and `salvage` its repair.
   * `outdated` is a box of an earlier release.
   */
  constructor(
    readonly what: string,
    readonly why: string,
    readonly kind: "passing" | "lasting" | "refused" | "damage" | "salvage" | "outdated" =
      "passing",
  ) {
    super("backup.failed", `Cannot back up ${what}: ${why}`);
  }
}

export class BoxLink implements AsyncDisposable {
  readonly box: BoxId;
  /** Resolves when the first dial has succeeded or failed. */
  readonly dialled: Promise<void>;
  readonly #client = agentId(`backup-${crypto.randomUUID()}`);
  readonly #schemas = makeCallSchemas();
  readonly #link: ClientLink;
  readonly #calls = new Map<unknown, PromiseWithResolvers<unknown>>();
  #count = 0;
  /** Undefined while the link is up. */
  #problem: Unavailable | undefined;

  constructor(transport: Transport, box: BoxId, address: string, all: Iterable<string>) {
    const dialled = Promise.withResolvers<void>();
    this.box = box;
    this.dialled = dialled.promise;
    this.#problem = new Unavailable(box, "it does not answer");
    this.#link = new ClientLink({
      transport,
      address,
      boxes: all,
      client: this.#client,
      hello: { backsUp: true },
      random: Math.random,
      receive: ({ message }) => this.#receive(message),
      up: (name, { backsUp }) => {
        this.#problem = backsUp !== true
          ? new Unavailable(box, "it runs an earlier release of Ovid; upgrade it", "outdated")
          : name !== box
          ? new Unavailable(box, `the box at ${address} is ${JSON.stringify(name)}`, "lasting")
          : undefined;
        dialled.resolve();
      },
      down: (reason, isRefused) => {
        this.#problem = new Unavailable(box, reason, isRefused ? "refused" : "passing");
        for (const call of this.#calls.values()) call.reject(this.#problem);
        dialled.resolve();
      },
    });
  }

  /** @throws {Unavailable} */
  async call<Name extends CallName>(call: Name, input: InputOf<Name>): Promise<ResultOf<Name>> {
    if (this.#problem !== undefined) throw this.#problem;
    const [id, answer] = [++this.#count, Promise.withResolvers<unknown>()];
    const late = () => new Unavailable(this.box, `it has not answered in ${callMsMax} ms`);
    const timer = setTimeout(() => answer.reject(late()), callMsMax);
    this.#calls.set(id, answer);
    const message = { type: "backup_call", id, call, input };
    this.#link.send({ from: this.#client, to: agentId(this.box), message });
    try {
      return this.#schemas[call][1].parse(await answer.promise) as ResultOf<Name>;
    } finally {
      clearTimeout(timer);
      this.#calls.delete(id);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#link.close();
  }

  #receive(message: unknown): void {
    const { id, result, error, kind } = fieldsOf(message);
    const call = this.#calls.get(id);
    if (error === undefined) return call?.resolve(result);
    const known = kind === "damage" || kind === "salvage" ? kind : "passing";
    call?.reject(new Unavailable(this.box, String(error), known));
  }
}

/** Like `Promise.all`, but no task is still running when it fails. */
export async function allEnded(tasks: Iterable<Promise<unknown>>): Promise<void> {
  const errors = (await Promise.allSettled(tasks))
    .flatMap((each) => each.status === "rejected" ? [each.reason] : []);
  if (errors.length > 0) throw errors.find((error) => !(error instanceof Unavailable)) ?? errors[0];
}
