// Starts one box of a grid safely: with its own data, its certificates and its links, and with no replica that has
// forgotten what it promised.

import { join } from "@std/path";
import { assert } from "../../core/error.ts";
import { byPresentNames, type Grid } from "../../core/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { requireActivities } from "../activity_code.ts";
import { Box } from "../box.ts";
import type { BoxEnd, BoxLog, BoxOptions } from "../box_options.ts";
import { type OpenedJournal, openJournal } from "../journal/journal.ts";
import { requireAtHome, requireUndivided, unnamedIn } from "../journal/manifest.ts";
import { silent } from "../logger.ts";
import type { SandboxedType } from "../sandbox/type.ts";
import { loadActivities } from "./activities.ts";
import { addressesOf, boxOf, type ReachOptions } from "./addresses.ts";
import { claimData } from "./data_owner.ts";
import { beginReplicas, requireNew } from "./first_start.ts";
import { dataFolder } from "./folders.ts";
import { withGatewayHost } from "./gateway_host.ts";
import { type LoadedGrid, loadGrid, sourcesOf } from "./load.ts";
import { groupNews } from "./news.ts";
import { findSecret } from "./secret.ts";
import { openLinks, openTransport } from "./security.ts";
import { openTelemetry } from "./telemetry.ts";

/** How to start a box. Those options that {@linkcode BoxOptions} has as well go to the box as they are. */
export interface StartBoxOptions extends
  ReachOptions,
  Pick<
    BoxOptions,
    | "acting"
    | "activities"
    | "debug"
    | "interactive"
    | "log"
    | "loss"
    | "masterPort"
    | "out"
    | "seed"
    | "starter"
    | "version"
  > {
  /**
   * Lets replicas begin with an empty disk; only for the very first start of their group. Without it they wait until a
   * group takes them in. A replica that other boxes have heard from is not new, whatever this says.
   */
  readonly isNew?: boolean | undefined;
  /** The address on which its agents of type `gateway` listen, such as `0.0.0.0` in a container. Default: their `hostname`. */
  readonly gatewayHost?: string | undefined;
  /** The folder for the box's data. Default: one in `.ovid/` beside the grid file. */
  readonly dataFolder?: string | undefined;
  /** Marks the data folder as this box's, and refuses that of another box. A text is the advice that the error gives. */
  readonly claimData?: boolean | string | undefined;
}

/** A box that {@linkcode startBox} has started. `await using` stops it. */
export interface RunningBox extends AsyncDisposable {
  /** The box itself, for its status and for guests. */
  readonly box: Box;
  /** Resolves when every other box of the grid is linked, or the time to wait for links is over. */
  readonly linked: Promise<void>;
  /** Resolves when the box has ended, for any reason, and its ports and its data folder are free. It never rejects. */
  readonly ended: Promise<BoxEnd>;
  /** Hands over what the box leads, and ends it. Everything that it has acknowledged is on disk then. */
  stop(): Promise<void>;
}

/**
 * Starts one box of a grid in this process, as `ovid box GRID BOX` does. It listens for no signal and logs only to `log`.
 * With `OTEL_DENO=true` it exports traces and metrics.
 *
 * @example
 * ```ts ignore
 * import { startBox } from "ovid/grid";
 *
 * await using running = await startBox("grid.json", "127.0.0.1:5001", { log: console });
 * Deno.addSignalListener("SIGINT", () => running.stop());
 * console.log(await running.ended);
 * ```
 *
 * @param grid A loaded grid, or the path of a grid file.
 * @param box The address of the box in the grid.
 * @throws {OvidError} with a {@linkcode GridErrorCode}, or the code of what is wrong with the data.
 * @throws {Error} if its port is taken. After any error, nothing is left open.
 */
export async function startBox(
  grid: LoadedGrid | string,
  box: string,
  options: StartBoxOptions = {},
): Promise<RunningBox> {
  const loaded = typeof grid === "string" ? await loadGrid(grid) : grid;
  return runningBox(await Box.start(await prepareBox(loaded, boxOf(loaded.grid, box), options)));
}

function runningBox(box: Box): RunningBox {
  let stopping: Promise<void> | undefined;
  const stop = () => stopping ??= box.stop().then(() => box.close());
  const ended = box.ended.then(async (end): Promise<BoxEnd> => {
    // A box that has ended by itself has nothing to hand over.
    stopping ??= box.close();
    try {
      await box.close();
      return end;
    } catch (error) {
      return end.why === "failed" ? end : { why: "failed", error };
    }
  });
  return { box, linked: box.linked, ended, stop, [Symbol.asyncDispose]: stop };
}

/** Does all that comes before `Box.start`, and returns the options for it. The box closes the journal and the links. */
export async function prepareBox(
  loaded: LoadedGrid,
  box: BoxId,
  options: StartBoxOptions,
): Promise<BoxOptions> {
  const { path, definitions, types } = loaded;
  const grid = withGatewayHost(loaded, options.gatewayHost);
  const { log = silent, isNew = false, useSecret = !loaded.insecure } = options;
  const addresses = addressesOf(loaded, options);
  const addressOf = (id: BoxId) => addresses.get(id) ?? id;
  const folder = options.dataFolder ?? dataFolder(path, box);
  const note = (text: string) => log.info(text);
  const given = { ...loaded.activities, ...options.activities };
  const activities = await loadActivities({ ...loaded, activities: given }, box);
  // Before anything is written, since a refused first start must not count as one.
  requireActivities({ grid, box, definitions, activities, ...sandboxesOf(loaded) });
  await using opened = new AsyncDisposableStack();
  const transport = await openTransport(grid, box, note);
  const links = await openLinks(grid, box, note);
  opened.defer(() => links?.close?.());
  const journal = await openData(folder, grid, log);
  opened.defer(() => journal.journal.close());
  const { images } = journal;
  await requireOwnData(loaded, { box, folder, images }, options);
  if (!isNew) requireNew(loaded, box, images);
  const begun = await beginReplicas(
    { ...loaded, grid },
    { box, folder: join(folder, "journal"), images, isNew, warn: (text) => log.warn(text) },
    { transport, addressOf, journalOf: (id) => join(dataFolder(path, id), "journal") },
  );
  const secret = useSecret ? findSecret(grid) : undefined;
  const telemetry = await openTelemetry(box);
  opened.move();
  return {
    ...options,
    ...groupNews(loaded.nameOption),
    box,
    grid: begun,
    definitions,
    activities,
    sources: sourcesOf(types),
    ...sandboxesOf(loaded),
    transport,
    ...links === undefined ? {} : { links },
    ...secret === undefined ? {} : { secret },
    ...telemetry === undefined ? { journal } : {
      journal: { ...journal, journal: telemetry.journal(journal.journal) },
      telemetry: telemetry.box,
    },
    addressOf,
    filesFolder: join(folder, "files"),
  };
}

/** Opens the journal in a data folder, and warns of what was wrong with it. */
async function openData(folder: string, grid: Grid, log: BoxLog): Promise<OpenedJournal> {
  const journal = await openJournal(join(folder, "journal"));
  if (journal.repaired !== undefined) {
    log.warn(`cut a torn tail off the journal: ${JSON.stringify(journal.repaired)}`);
  }
  if (journal.syncsFolder === false) {
    log.warn(`the file system of ${folder} cannot sync folders: a power failure may lose data`);
  }
  for (const place of journal.mended ?? []) {
    log.warn(`put a wrong bit right in ${place}: the disk may be failing`);
  }
  return { ...journal, images: byPresentNames(journal.images, grid) };
}

/** Refuses data that belong to another box, and data that an agent has left elsewhere. */
async function requireOwnData(
  { grid, definitions }: LoadedGrid,
  { box, folder, images }: { box: BoxId; folder: string; images: OpenedJournal["images"] },
  { claimData: claim = false, dataFolder: given, log = silent }: StartBoxOptions,
): Promise<void> {
  if (claim !== false) {
    claimData(folder, grid, box, images.keys(), claim === true ? undefined : claim);
  }
  requireUndivided(folder, { grid, box }, images.keys());
  if (given === undefined) {
    const options = { grid, box, definitions, images };
    const warnings = await requireAtHome(join(folder, "journal"), options);
    for (const text of warnings.values()) log.warn(text);
  }
  const unnamed = unnamedIn({ images, grid }).join(", ");
  if (unnamed !== "") {
    log.warn(`keeps the data of ${unnamed}, which the grid file no longer names, in ${folder}`);
  }
}

/** The plugins that run in sandboxes, and how, if there are any. */
function sandboxesOf({ types, sandbox }: LoadedGrid): Pick<BoxOptions, "sandboxes"> {
  const sandboxed = new Map<string, SandboxedType>();
  for (const [type, found] of types) if (found.sandboxed) sandboxed.set(type, found.sandboxed);
  if (sandboxed.size === 0) return {};
  assert(sandbox !== undefined, "a grid with sandboxed types was loaded with a way to start them");
  return { sandboxes: { ...sandbox, types: sandboxed } };
}
