// Copies what the disks of all boxes of a running grid have at one moment. The copy is a folder like the
// one in which the boxes keep their data, so whatever reads that can read a backup.

import { basename, dirname, join, resolve } from "@std/path";
import { ClientLink } from "../../client/link.ts";
import { messageOf, OvidError } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { requireInStep } from "../../core/host/store/open.ts";
import { type AgentId, agentId, type BoxId } from "../../core/id.ts";
import { roleOf } from "../../core/grid/parts.ts";
import type { Transport } from "../../transport/transport.ts";
import { makeBackupSchema } from "../backup.ts";
import { exists } from "../if_there.ts";
import { realFiles, syncNames } from "../journal/files.ts";
import { markerOf } from "../journal/markers.ts";
import { readData } from "../journal/recovery.ts";
import { replaceFile } from "../journal/replace_file.ts";
import { StoreCopy } from "../store/copy.ts";
import { storePattern, storePrefixOf, viewStore } from "../store/folder.ts";
import { addressesOf, type ReachOptions } from "./addresses.ts";
import { markerName, writeSums } from "./checksums.ts";
import { inDraft } from "./draft.ts";
import { gridError } from "./error.ts";
import { describeFileError } from "./files.ts";
import { fileNameOf } from "./folders.ts";
import { requireNoLoss, storeInUse } from "./image_store.ts";
import { type CheckedGrid, checkGridFile } from "./load.ts";
import { megabytes, type OnProgress, sometimes } from "./progress.ts";
import { withGridSecret } from "./secret.ts";
import { openAsClient } from "./security.ts";

/** How long the boxes may take to answer. */
const answerMsMax = 10_000;

/** How to back up a grid. */
export interface BackupGridOptions extends ReachOptions {
  /** The client or box whose certificate is used. Default: `client`, or the box of this machine. */
  readonly identity?: string | undefined;
  /** Ends the backup, and removes what it has written. */
  readonly signal?: AbortSignal | undefined;
  /** Is told every few seconds how much has been copied. */
  readonly onProgress?: OnProgress | undefined;
}

/**
 * Copies the data of every box of a running grid, as of one moment, to the new folder `folder`. It has everything that
 * the grid had acknowledged before the call, except the files that agents write for people. All boxes must be up,
 * and no change of the grid may be under way. If one has been made since the file was written, the running version counts.
 *
 * @example
 * ```ts ignore
 * import { backupGrid } from "ovid/grid";
 *
 * await backupGrid("grid.json", "backups/monday");
 * ```
 *
 * @param grid A loaded grid, or the path of a grid file, whose plugins are not run.
 * @throws {OvidError} with a {@linkcode GridErrorCode}, such as `folder.exists` or `backup.failed`. No folder is left then.
 */
export async function backupGrid(
  grid: CheckedGrid | string,
  folder: string,
  options: BackupGridOptions = {},
): Promise<void> {
  const checked = typeof grid === "string" ? await checkGridFile("back up", grid) : grid;
  const { identity, signal, onProgress, useSecret = !checked.insecure } = options;
  const target = resolve(folder);
  if (exists(target)) {
    const cannot = `Cannot write ${JSON.stringify(folder)}`;
    throw gridError("folder.exists", `${cannot}: it exists; name a new folder`);
  }
  const addresses = addressesOf(checked, options);
  const plain = await openAsClient(checked.grid, identity, checked.nameOption);
  const transport = useSecret ? withGridSecret(plain, checked.grid) : plain;
  const place = { dir: dirname(target), prefix: `${basename(target)}-`, signal };
  await inDraft(place, async (draft) => {
    await copyGrid(transport, addresses, draft, signal, onProgress).catch(async (error) => {
      if (!(error instanceof OtherBoxes)) throw error;
      const addressOf = (box: BoxId) => addresses.get(box) ?? options.addressOfNew?.(box) ?? box;
      for (const box of addresses.keys()) {
        await Deno.remove(join(draft, fileNameOf(box)), { recursive: true });
      }
      await copyGrid(
        transport,
        new Map(error.boxes.map((box) => [box, addressOf(box)])),
        draft,
        signal,
        onProgress,
      );
    });
    signal?.throwIfAborted();
    await Deno.rename(draft, target);
  }).catch((error) => {
    throw replicaDamageIn(error, checked.grid) ?? error;
  });
}

/** The error for the damaged store of a replica, which the others can replace. A box sends only the text of its failure. */
function replicaDamageIn(error: unknown, { agents }: Grid): Error | undefined {
  const [damage, path] = /Cannot read the store "(.*?)": .*/s.exec(messageOf(error)) ?? [];
  if (path === undefined) return undefined;
  const [replica, other] = agents.values().filter(({ id, type }) =>
    roleOf(type) === "replica" && basename(path).startsWith(storePrefixOf(id))
  );
  // Long names are cut, and may be equal then.
  if (replica === undefined || other !== undefined) return undefined;
  return gridError(
    "backup.failed",
    `Cannot back up ${replica.box}: the store of replica ${replica.id} is damaged. Unless it is copying the entities ` +
      `from the other replicas already, stop its box, move the file away, and start the box. Then try again. ${damage}`,
  );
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

/** Copies the journals of all boxes to a folder, as of one moment. */
export async function copyGrid(
  transport: Transport,
  addresses: ReadonlyMap<BoxId, string>,
  folder: string,
  signal?: AbortSignal,
  onProgress?: OnProgress,
): Promise<void> {
  const journals = new Map(
    Array.from(addresses.keys(), (box) => [box, join(folder, fileNameOf(box), "journal")]),
  );
  for (const journal of journals.values()) await Deno.mkdir(journal, { recursive: true });
  const tell = sometimes(onProgress);
  let length = 0;
  await receiveAll(transport, addresses, journals, signal, (more) => {
    length += more;
    tell(() => `copied ${megabytes(length)}`);
  });
  replaceFile(join(folder, markerName), `${markerOf("backup")}\n`);
  const files = [markerName];
  for (const [box, journal] of journals) {
    await verifyCopy(journal);
    const names = await realFiles.list(journal);
    files.push(...names.map((name) => `${fileNameOf(box)}/journal/${name}`));
  }
  await writeSums(folder, files);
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
      down: (reason) => {
        this.#problem = reason;
        // A box that is starting is dialled again. One that has refused this client would do so again.
        if (this.#isLinked || !reason.startsWith("Cannot dial")) this.fail();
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
    for (const copy of this.#stores.values()) copy.close();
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
        Deno.writeTextFileSync(join(this.#into, file), text, { append: true });
      } else {this.#stores.getOrInsertComputed(file, () => new StoreCopy(this.#into, file)).write(
          text,
        );}
    } catch (error) {
      this.fail(describeFileError(error));
    }
  }
}

/** Reads a copy as a box would, and makes it durable. */
async function verifyCopy(journal: string): Promise<void> {
  for (const image of (await readData(realFiles, journal)).values()) {
    const name = storeInUse(image);
    if (name === undefined) continue;
    using open = new DisposableStack();
    const view = open.adopt(viewStore(journal, name), (view) => view.close());
    requireInStep(image, view, name);
    requireNoLoss(view, name);
  }
  for (const name of await realFiles.list(journal)) {
    const file = await realFiles.open(join(journal, name), "existing");
    await file.sync().finally(() => file.close());
  }
  await syncNames(realFiles, journal);
}
