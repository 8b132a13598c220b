// Backs up boxes of release 0.1.0 and earlier, as an upgrade begins with that. They send all of their data in one go, so
// all must be up, and no link may be lost.

import { join } from "@std/path";
import { ClientLink } from "../../../client/link.ts";
import { OvidError } from "../../../core/error.ts";
import { type AgentId, agentId, type BoxId } from "../../../core/id.ts";
import type { Transport } from "../../../transport/transport.ts";
import { makeBackupSchema } from "../../../box/operator/backup/legacy/whole_copies.ts";
import { StoreCopy } from "../../../box/store/copy.ts";
import { storePattern } from "../../../box/store/folder.ts";
import { gridError } from "../../error.ts";
import { describeFileError } from "../../files.ts";
import { fileNameOf } from "../../folders.ts";
import type { Reach } from "../boxes.ts";
import { ownerOnly } from "../../../box/owner_only.ts";

/** How long the boxes may take to answer. */
const answerMsMax = 10_000;

/** Gives `folder` a folder with the journal of each box. */
export async function copyWhole(
  { transport, addresses, addressOfNew }: Reach,
  folder: string,
  signal: AbortSignal | undefined,
  received: (length: number) => void,
): Promise<void> {
  const copy = async (boxes: readonly BoxId[]) => {
    const journals = new Map(boxes.map((box) => [box, join(folder, fileNameOf(box), "journal")]));
    for (const journal of journals.values()) {
      await Deno.mkdir(journal, { recursive: true, mode: ownerOnly.folder });
    }
    const all = new Map(boxes.map((box) => [box, addresses.get(box) ?? addressOfNew(box, box)]));
    await receiveAll(transport, all, journals, signal, received);
  };
  await copy([...addresses.keys()]).catch(async (error) => {
    if (!(error instanceof OtherBoxes)) throw error;
    for (const box of addresses.keys()) {
      await Deno.remove(join(folder, fileNameOf(box)), { recursive: true });
    }
    await copy(error.boxes);
  });
}

/** The running grid has other boxes than its file has. */
class OtherBoxes extends OvidError {
  constructor(box: BoxId, readonly boxes: readonly BoxId[]) {
    super(
      "backup.failed",
      `Cannot back up ${box}: the grid that it runs has the boxes ${boxes.join(", ")}`,
    );
  }
}

/** Receives the journal of each box in its folder. */
async function receiveAll(
  transport: Transport,
  addresses: ReadonlyMap<BoxId, string>,
  journals: ReadonlyMap<BoxId, string>,
  signal: AbortSignal | undefined,
  received: (length: number) => void,
): Promise<void> {
  signal?.throwIfAborted();
  await using links = new AsyncDisposableStack();
  const copies = Array.from(
    journals,
    ([box, into]) => links.use(new Copy(transport, box, addresses, into, received)),
  );
  const giveUp = () => copies.forEach((copy) => copy.fail());
  signal?.addEventListener("abort", giveUp);
  links.defer(() => signal?.removeEventListener("abort", giveUp));
  const timer = setTimeout(giveUp, answerMsMax);
  try {
    // All are linked before the first one stops writing.
    await Promise.all(copies.map((copy) => copy.done));
    const latest = Math.max(...copies.map(({ changes }) => changes));
    for (const copy of copies.filter(({ changes }) => changes < latest)) {
      copy.fail(`it does not run version ${latest} of the grid yet; try again`);
    }
    // Each box writes nothing from here until it is asked for more, which is after all have stopped.
    await Promise.all(copies.map((copy) => copy.goOn()));
  } finally {
    clearTimeout(timer);
  }
  await Promise.all(copies.map((copy) => copy.goOn()));
}

/** Receives the journal of one box. */
class Copy implements AsyncDisposable {
  /** The number of the version of the grid that the box runs. */
  changes = 0;
  readonly #box: BoxId;
  readonly #into: string;
  readonly #received: (length: number) => void;
  readonly #stores = new Map<string, StoreCopy>();
  readonly #client: AgentId = agentId(`backup-${crypto.randomUUID()}`);
  readonly #schema = makeBackupSchema();
  readonly #link: ClientLink;
  #problem = "it does not answer; an older version cannot be backed up";
  #isLinked = false;
  #failure: Error | undefined;
  #done = Promise.withResolvers<void>();

  constructor(
    transport: Transport,
    box: BoxId,
    addresses: ReadonlyMap<BoxId, string>,
    into: string,
    received: (length: number) => void,
  ) {
    this.#received = received;
    this.#box = box;
    this.#into = into;
    this.#link = new ClientLink({
      transport,
      address: addresses.get(box) ?? box,
      client: this.#client,
      hello: { backup: true, withGrid: true, withStores: true },
      random: Math.random,
      receive: ({ message }) => this.#receive(message),
      up: (_name, { boxes, changes = 0 }) => {
        this.#isLinked = true;
        this.changes = Number(changes);
        const running = Array.isArray(boxes) ? boxes as BoxId[] : [...addresses.keys()];
        if (running.length !== addresses.size || !running.every((each) => addresses.has(each))) {
          this.#failure ??= new OtherBoxes(box, running);
          return this.fail();
        }
        this.#done.resolve();
      },
      down: (reason, isRefused) => {
        this.#problem = reason;
        // A box that is starting is dialled again. One that has refused this client would do so again.
        if (this.#isLinked || isRefused) this.fail();
      },
    });
  }

  /** Resolves when the box is linked, and then when it has done what {@linkcode goOn} asked for. */
  get done(): Promise<void> {
    return this.#done.promise;
  }

  /** Lets the box go on: first it stops writing, then it sends its files. */
  goOn(): Promise<void> {
    this.#done = Promise.withResolvers();
    // A box that has lost the link would begin again, without the others.
    if (this.#failure === undefined) this.#askForMore();
    else this.#done.reject(this.#failure);
    return this.done;
  }

  fail(why = this.#problem): void {
    this.#failure ??= gridError("backup.failed", `Cannot back up ${this.#box}: ${why}`);
    this.#done.reject(this.#failure);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#link.close();
    for (const copy of this.#stores.values()) copy[Symbol.dispose]();
  }

  #askForMore(): void {
    const message = { type: "backup_next" };
    this.#link.send({ from: this.#client, to: agentId(this.#box), message });
  }

  #receive(message: unknown): void {
    const { data } = this.#schema.safeParse(message);
    if (data === undefined || this.#failure !== undefined) return;
    if (data.type === "backup_failed") return this.fail(data.why);
    try {
      if (data.type !== "backup_part") {
        for (const copy of this.#stores.values()) copy.finish();
        return this.#done.resolve();
      }
      const { file, text } = data;
      // The box reads on meanwhile.
      this.#askForMore();
      this.#received(text.length);
      if (!storePattern.test(file)) {
        return Deno.writeTextFileSync(join(this.#into, file), text, { append: true });
      }
      this.#stores.getOrInsertComputed(file, () => new StoreCopy(this.#into, file)).write(text);
    } catch (error) {
      this.fail(describeFileError(error));
    }
  }
}
