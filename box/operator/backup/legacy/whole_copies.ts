// Serves `ovid backup` of release 0.1.0 and earlier. That holds the writes of all boxes for a moment, and then asks each
// for all of its data, one part after another.

import { z } from "zod";
import { fieldsOf } from "../../../../core/data/record.ts";
import { messageOf } from "../../../../core/error.ts";
import type { AgentId } from "../../../../core/id.ts";
import { rowsIn, type StoreReader } from "../../../../core/store.ts";
import type { Infer } from "../../../../core/schema/schema.ts";
import { type Clock, systemClock } from "../../../../transport/clock.ts";
import { validateRight } from "../../../../transport/identity.ts";
import type { ClientCaller } from "../../../../transport/mesh/mesh_options.ts";
import { fileName as recordName } from "../../../journal/grid_record.ts";
import type { OpenedJournal } from "../../../journal/journal.ts";
import { fileName as manifestName } from "../../../journal/manifest.ts";
import type { StageDriver } from "../../../box_options.ts";
import { lineOf } from "../../../store/row_lines.ts";
import { validateReader } from "../../../telemetry/tracing.ts";
import { fileIn, type OpenFile, openHeld } from "../hold.ts";
import { holdMsMax } from "../protocol.ts";

/** How long it waits for a client to ask for the next part. */
const readMsMax = 60_000;

/** As JSON, text from a journal has at most twice its length, and must fit in one line. */
const partBytes = 256 * 1024;

/** Makes the schema of what a box sends during a backup, for programs that receive it. A box need not build it. */
export function makeBackupSchema() {
  return z.discriminatedUnion("type", [
    /** The box writes nothing to its disk until the client asks for the first part. */
    z.object({ type: z.literal("backup_held") }),
    /** The next part of a file. The text of a store is its rows: see store/row_lines.ts. */
    z.object({
      type: z.literal("backup_part"),
      file: z.string().regex(/^(agents\.json|grid|(journal|snapshot)-\d+|store-[\w-]+\.sqlite)$/),
      text: z.string(),
    }),
    z.object({ type: z.literal("backup_end") }),
    z.object({ type: z.literal("backup_failed"), why: z.string() }),
  ]);
}

/** @internal */
interface Schemas {
  readonly message: ReturnType<typeof makeBackupSchema>;
}

/** What a box sends during a backup. */
export type BackupMessage = Infer<Schemas["message"]>;

type Copied = Partial<Pick<OpenedJournal, "journal" | "folder" | "freeze">>;

/** A client that copies the journal. */
interface Reader {
  readonly id: AgentId;
  /** Releases before 0.1.0 do not. */
  readonly takesStores: boolean;
  /** Called with true when it asks for the next part, and with false when it has left. */
  hear: (isHere: boolean) => void;
  isHere: boolean;
}

export interface WholeCopiesOptions {
  readonly stageDriver?: Pick<StageDriver, "isChanging" | "standsBy"> | undefined;
  /** Default: real time. */
  readonly clock?: Clock;
}

/** Serves the clients that copy a box's journal, one at a time. */
export class WholeCopies {
  readonly #journal: Copied | undefined;
  readonly #send: (client: AgentId, message: BackupMessage) => void;
  readonly #stageDriver: Pick<StageDriver, "isChanging" | "standsBy"> | undefined;
  readonly #clock: Clock;
  #reader: Reader | undefined;

  constructor(
    journal: Copied | undefined,
    send: (client: AgentId, message: BackupMessage) => void,
    { stageDriver, clock = systemClock }: WholeCopiesOptions = {},
  ) {
    this.#clock = clock;
    this.#stageDriver = stageDriver;
    this.#journal = journal;
    this.#send = send;
  }

  /** Begins a backup if a client's hello says `backup`. Returns the reason if the client must be refused. */
  admit(id: AgentId, caller: ClientCaller): string | undefined {
    if (fieldsOf(caller.hello).backup !== true) return undefined;
    const problem = validateRight(caller, "control") ?? validateReader(caller);
    if (problem !== undefined) return problem;
    if (this.#journal?.freeze === undefined) return "this box keeps its data in memory";
    if (this.#reader !== undefined) return "another backup is under way";
    const objection = this.#objection();
    if (objection !== undefined) return objection;
    const { withGrid, withStores } = fieldsOf(caller.hello);
    const reader = this.#reader = { id, takesStores: withStores === true, hear() {}, isHere: true };
    // The command of a release takes no other files than it knows.
    const names = [manifestName, ...withGrid === true ? [recordName] : []];
    void this.#serve(reader, this.#journal, names).catch((error) => {
      this.#send(id, { type: "backup_failed", why: messageOf(error) });
    }).finally(() => this.#reader = undefined);
    return undefined;
  }

  /** In the middle of a change, the data fit no grid file. */
  #objection(): string | undefined {
    if (this.#stageDriver?.standsBy) return "it stands by, and is not a part of the grid yet";
    if (!this.#stageDriver?.isChanging) return undefined;
    return "a change of the grid is under way; try again when it is finished";
  }

  /** Takes mail of a client. Returns whether that client copies the journal. */
  hear(client: AgentId): boolean {
    if (client !== this.#reader?.id) return false;
    this.#reader.hear(true);
    return true;
  }

  remove(client: AgentId): void {
    if (client !== this.#reader?.id) return;
    this.#reader.isHere = false;
    this.#reader.hear(false);
  }

  /** Ends a backup that is under way. */
  close(): void {
    if (this.#reader !== undefined) this.remove(this.#reader.id);
  }

  async #serve(
    reader: Reader,
    { journal, folder = "", freeze }: Copied,
    smallFiles: readonly string[],
  ): Promise<void> {
    const stores = journal?.stores;
    const tell = (message: BackupMessage) => this.#send(reader.id, message);
    using open = new DisposableStack();
    let files: readonly OpenFile[] = [];
    const views = new Map<string, StoreReader>();
    await nextOf(reader, readMsMax, this.#clock);
    await freeze?.(async (synced) => {
      const objection = this.#objection();
      if (objection !== undefined) throw new Error(objection);
      files = [...synced, ...smallFiles.flatMap((name) => fileIn(folder, name))].map((file) =>
        openHeld(file, open)
      );
      // A store has only what is synced, so the journal goes on from each of these.
      for (const name of stores?.named ?? []) {
        if (!reader.takesStores) {
          throw new Error("its entities are in a store, which needs a newer ovid backup");
        }
        if (stores) views.set(name, open.adopt(stores.view(name), (view) => view.close()));
      }
      tell({ type: "backup_held" });
      await nextOf(reader, holdMsMax, this.#clock);
    });
    const all = [
      ...files.map((file) => [file.name, textsOf(file)] as const),
      ...Array.from(views, ([name, view]) => [name, partsOf(rowsIn(view).map(lineOf))] as const),
    ];
    for (const [file, texts] of all) {
      for await (const text of texts) {
        tell({ type: "backup_part", file, text });
        await nextOf(reader, readMsMax, this.#clock);
      }
    }
    tell({ type: "backup_end" });
  }
}

/** Resolves when the client asks for the next part. */
async function nextOf(reader: Reader, ms: number, clock: Clock): Promise<void> {
  const asked = Promise.withResolvers<boolean>();
  reader.hear = asked.resolve;
  if (!reader.isHere) asked.resolve(false);
  const timer = clock.startTimer(ms, () => asked.resolve(false));
  const isAsked = await asked.promise;
  timer.stop();
  if (!isAsked) throw new Error(`the backup did not go on within ${ms} ms`);
}

async function* textsOf({ name, bytes, file }: OpenFile): AsyncGenerator<string> {
  const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
  const buffer = new Uint8Array(partBytes);
  for (let left = bytes; left > 0;) {
    const count = await file.read(buffer.subarray(0, left));
    if (count === null) throw new Error(`${name} has ${left} bytes less than were written`);
    left -= count;
    yield decoder.decode(buffer.subarray(0, count), { stream: left > 0 });
  }
}

/** A character has up to three bytes in UTF-8. */
const partLength = partBytes / 2;

function* partsOf(lines: Iterable<string>): Generator<string, void> {
  let rest = "";
  for (const line of lines) {
    for (rest += line; rest.length >= partLength; rest = rest.slice(partLength)) {
      yield rest.slice(0, partLength);
    }
  }
  yield rest;
}
