// Gives a backup of any kind as a folder of boxes.

import { assert } from "../../core/error.ts";
import { ifThere, isFolder } from "../../box/if_there.ts";
import { requireWhole } from "./checksums.ts";
import { gridError } from "../error.ts";
import { type OnProgress, sometimes } from "../progress.ts";
import { FolderTarget } from "./folder_target.ts";
import { markBackup } from "./marker.ts";
import { chainsIn, missingPiece, numbersUpTo, pieceReader, readPiece } from "./pieces.ts";
import { findPoint, isContinuous, type PointPlace, refuseChain } from "./points.ts";
import type { CopiedStore } from "./target.ts";

export interface OpenBackupOptions {
  /** Of a continuous backup, takes the last point that is not later. Default: the last of all. */
  readonly until?: Date | undefined;
  /** Which stores of such a point are needed. Default: all. */
  readonly wants?: (store: CopiedStore) => boolean;
  /** Where it is unpacked. Default: the system's temporary folder. */
  readonly dir?: string;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: OnProgress | undefined;
}

export interface OpenedBackup extends AsyncDisposable {
  /** Has a folder for each box. */
  readonly folder: string;
  /** The time of the point, if it is one of a continuous backup. */
  readonly time?: Date;
}

/** @throws {OvidError} `option.invalid`, `restore.no_point`, `backup.damaged` or `format.newer` */
export async function openBackup(
  backup: string,
  options: OpenBackupOptions = {},
): Promise<OpenedBackup> {
  const { until, signal, dir } = options;
  if (until !== undefined && !(until instanceof Date && Number.isFinite(until.getTime()))) {
    throw gridError(
      "option.invalid",
      `Cannot use ${JSON.stringify(String(until))} for until, expected a Date`,
    );
  }
  if (!isFolder(backup) || !isContinuous(backup)) {
    refuseChain(backup);
    if (until === undefined || !isFolder(backup)) {
      return { folder: backup, async [Symbol.asyncDispose]() {} };
    }
    throw gridError(
      "restore.no_point",
      `Cannot choose a point of ${
        JSON.stringify(backup)
      }: it is no continuous backup, and has only one moment. Leave out the time`,
    );
  }
  await requireWhole(backup);
  const place = findPoint(backup, chainsIn(backup), until?.getTime());
  const now = new Date();
  if (until !== undefined && until > now) {
    options.onProgress?.(
      `warning: ${until.toISOString()} is in the future, since it is ${now.toISOString()} now. Check the time zone`,
    );
  }
  if (dir !== undefined) Deno.mkdirSync(dir, { recursive: true });
  const folder = Deno.makeTempDirSync({ prefix: ".ovid-point-", ...dir !== undefined && { dir } });
  const remove = () => {
    signal?.removeEventListener("abort", remove);
    ifThere(() => Deno.removeSync(folder, { recursive: true }));
  };
  signal?.addEventListener("abort", remove);
  try {
    await unpack(place, folder, options);
  } catch (error) {
    remove();
    signal?.throwIfAborted();
    throw error;
  }
  return { folder, time: new Date(place.time), [Symbol.asyncDispose]: () => Promise.try(remove) };
}

async function unpack(
  { chain, number: last }: PointPlace,
  folder: string,
  { wants = () => true, signal, onProgress }: OpenBackupOptions,
): Promise<void> {
  const { point } = await readPiece(chain, last);
  assert(point !== undefined, "a piece with a time has a point");
  const missing = numbersUpTo(last, point.skipped).find((number) => !chain.pieces.has(number));
  if (missing !== undefined) throw missingPiece(chain, missing);
  markBackup(folder);
  using target = new FolderTarget(folder);
  const writers = new Map<number, (bytes: Uint8Array) => Promise<void>>();
  for (const file of point.files) writers.set(file.id, (bytes) => target.append(file, bytes));
  for (const store of point.stores.filter(wants)) {
    await target.beginScan(store);
    writers.set(store.id, (lines) => target.writeRows(store, lines));
  }
  const tell = sometimes(onProgress);
  const read = pieceReader(chain);
  for (const number of numbersUpTo(last, point.skipped)) {
    signal?.throwIfAborted();
    for (const [id, bytes] of (await read(number)).parts) {
      await writers.get(id)?.(bytes);
    }
    tell(() => `read ${number} of ${last} pieces`);
  }
  target.finish(point);
}
