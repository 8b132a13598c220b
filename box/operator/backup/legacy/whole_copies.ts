// Serves `ovid backup` of release 0.1.0 and earlier. That holds the writes of all boxes for a moment, and then asks each
// for all of its data, one part after another.

import { z } from "zod";
import { fieldsOf } from "../../../../core/data/record.ts";
import { messageOf } from "../../../../core/error.ts";
import { rowsIn, type StoreReader } from "../../../../core/store.ts";
import type { Infer } from "../../../../core/schema/schema.ts";
import { type Clock, systemClock } from "../../../../transport/clock.ts";
import { fileName as recordName } from "../../../journal/grid_record.ts";
import { fileName as manifestName } from "../../../journal/manifest.ts";
import type { BoxOptions } from "../../../box_options.ts";
import { lineOf } from "../../../store/row_lines.ts";
import { validateReader } from "../../../telemetry/tracing.ts";
import { fileIn, type OpenFile, openHeld } from "../hold.ts";
import { type OperatorService, validateSettled } from "../../service.ts";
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

/** What a box sends during a backup. */
export type BackupMessage = Infer<ReturnType<typeof makeBackupSchema>>;

type CopiedBox = Pick<BoxOptions, "journal" | "stageDriver" | "clock">;

/** A client that copies the journal. */
interface Reader {
  readonly tell: (message: BackupMessage) => void;
  /** Releases before 0.1.0 do not. */
  readonly takesStores: boolean;
  /** Called with true when it asks for the next part, and with false when it has left. */
  hear: (isHere: boolean) => void;
  isHere: boolean;
}

/** Serves the clients that copy a box's journal, one at a time. */
export function wholeCopyService(box: CopiedBox): OperatorService {
  let isBusy = false;
  return (tell, caller) => {
    const problem = validateReader(caller);
    if (problem !== undefined) return problem;
    if (box.journal?.freeze === undefined) return "this box keeps its data in memory";
    if (isBusy) return "another backup is under way";
    const objection = validateSettled(box.stageDriver);
    if (objection !== undefined) return objection;
    const { withGrid, withStores } = fieldsOf(caller.hello);
    const reader: Reader = { tell, takesStores: withStores === true, hear() {}, isHere: true };
    // The command of a release takes no other files than it knows.
    const names = [manifestName, ...withGrid === true ? [recordName] : []];
    isBusy = true;
    void serve(reader, box, names)
      .catch((error) => tell({ type: "backup_failed", why: messageOf(error) }))
      .finally(() => isBusy = false);
    return {
      hear: () => reader.hear(true),
      close() {
        reader.isHere = false;
        reader.hear(false);
      },
    };
  };
}

async function serve(reader: Reader, box: CopiedBox, smallFiles: readonly string[]): Promise<void> {
  const { stageDriver, clock = systemClock } = box;
  const { journal, folder = "", freeze } = box.journal ?? {};
  const stores = journal?.stores;
  const { tell } = reader;
  using open = new DisposableStack();
  let files: readonly OpenFile[] = [];
  const views = new Map<string, StoreReader>();
  await nextOf(reader, readMsMax, clock);
  await freeze?.(async (synced) => {
    const objection = validateSettled(stageDriver);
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
    await nextOf(reader, holdMsMax, clock);
  });
  const all = [
    ...files.map((file) => [file.name, textsOf(file)] as const),
    ...Array.from(views, ([name, view]) => [name, partsOf(rowsIn(view).map(lineOf))] as const),
  ];
  for (const [file, texts] of all) {
    for await (const text of texts) {
      tell({ type: "backup_part", file, text });
      await nextOf(reader, readMsMax, clock);
    }
  }
  tell({ type: "backup_end" });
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
