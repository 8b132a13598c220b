// A backup's link to one box. A call fails when the link is lost, and the link is then dialled again.

import { OvidError } from "../../core/error.ts";
import type { BoxId } from "../../core/id.ts";
import type { Transport } from "../../transport/transport.ts";
import {
  type CallName,
  type CallResultOf,
  type InputOf,
  makeCallSchemas,
} from "../../box/operator/backup/protocol.ts";
import { type LinkError, OperatorLink } from "../operator_link.ts";

/** How long a box may take for a call, while it answers pings. */
const callMsMax = 20_000;

/** The error that says why a backup cannot make a point for now. */
export class Unavailable extends OvidError {
  /**
   * @param kind `passing` may end at any moment. `lasting` needs a person, or much time. `refused` is a box that does
   * not admit this client. `damage` is that of a store or a file, and `salvage` its repair.
   * @param mayBeSound With `damage`: whether only the machine cannot read the store now.
   */
  constructor(
    readonly what: string,
    readonly why: string,
    readonly kind: "passing" | "lasting" | "refused" | "damage" | "salvage" = "passing",
    readonly mayBeSound?: boolean,
  ) {
    super("backup.failed", `Cannot back up ${what}: ${why}`);
  }
}

export class BackupLink implements AsyncDisposable {
  readonly box: BoxId;
  /** Resolves when the first dial has succeeded or failed. */
  readonly dialled: Promise<unknown>;
  readonly #address: string;
  readonly #schemas = makeCallSchemas();
  readonly #link: OperatorLink;
  #count = 0;

  constructor(transport: Transport, box: BoxId, address: string, boxes: Iterable<string>) {
    const hello = { backsUp: true };
    this.box = box;
    this.#address = address;
    this.#link = new OperatorLink("backup", { transport, address, boxes, hello, recovers: true });
    this.dialled = Promise.allSettled([this.#link.hello(Infinity)]);
  }

  /**
   * Makes a call to the box.
   * @throws {Unavailable}
   */
  async call<Name extends CallName>(call: Name, input: InputOf<Name>): Promise<CallResultOf<Name>> {
    const { box: name } = await this.#link.hello(0).catch((error) => this.#fail(error));
    if (name !== this.box) {
      const why = `the box at ${this.#address} is ${JSON.stringify(name)}`;
      throw new Unavailable(this.box, why, "lasting");
    }
    const request = { type: "backup_call", id: ++this.#count, call, input };
    const { result, error, kind, isUnavailable } = await this.#link
      .call(request, callMsMax, (answer) => answer.id === request.id ? answer : undefined)
      .catch((error) => this.#fail(error));
    if (error === undefined) return this.#schemas[call][1].parse(result) as CallResultOf<Name>;
    const known = kind === "damage" || kind === "salvage" ? kind : "passing";
    throw new Unavailable(this.box, String(error), known, isUnavailable as boolean | undefined);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#link.close();
  }

  #fail({ kind, message }: LinkError): never {
    throw new Unavailable(this.box, message, kind === "refused" ? kind : "passing");
  }
}

/** Like `Promise.all`, but no task is still running when it fails. */
export async function allEnded(tasks: Iterable<Promise<unknown>>): Promise<void> {
  const errors = (await Promise.allSettled(tasks))
    .flatMap((each) => each.status === "rejected" ? [each.reason] : []);
  if (errors.length > 0) throw errors.find((error) => !(error instanceof Unavailable)) ?? errors[0];
}
