// Gives a secret to a grid whose boxes are started one by one. A box without the secret cannot link to one that has it, so
// it is created only when every box will find it. Until then, a box holds a lock which tells the others that it watches
// for the secret. Boxes of 0.1.0 read it only at their start, so in a rolling upgrade the last box creates it.

import { join } from "@std/path";
import { messageOf } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { ifThere } from "../../box/if_there.ts";
import { isLocked } from "../../box/journal/data_lock.ts";
import { dataFolder, gridFolder } from "../folders.ts";
import { findSecret, makeSecret } from "./secret.ts";
import { ownerOnly } from "../../box/owner_only.ts";

/** Lasts as long as its box runs. */
export interface SecretWatch extends Disposable {
  /** Why the box could not create the secret. Another box may still do so. */
  readonly obstacle: string | undefined;
}

/**
 * Call it once `box` has opened its data.
 *
 * @param creates Whether it creates the secret of a grid that has none, if that cuts off no box.
 */
export function watchForSecret(grid: Grid, box: BoxId, creates: boolean): SecretWatch {
  const held = new DisposableStack();
  const watch = (obstacle?: string) => ({ obstacle, [Symbol.dispose]: () => held.dispose() });
  if (grid.security !== undefined || findSecret(grid) !== undefined) return watch();
  try {
    // Each box locks before it looks, so of those that start together the last one sees all locks.
    const path = join(dataFolder(grid.file, box), "lock");
    const mode = ownerOnly.file;
    const lock = ifThere(() => Deno.openSync(path, { write: true, create: true, mode }));
    held.use(lock)?.lockSync(true);
    const obstacle = creates ? findObstacle(grid) : "no box has created one";
    if (obstacle === undefined) makeSecret(grid);
    return watch(obstacle);
  } catch (error) {
    // A box must start on a full disk, and beside a read-only grid file.
    return watch(messageOf(error));
  }
}

function findObstacle({ file }: Grid): string | undefined {
  const home = gridFolder(file);
  const unaware = ifThere(() => [...Deno.readDirSync(home)])?.find(({ name, isFile }) =>
    !isFile && isLocked(join(home, name, "journal")) && !isLocked(join(home, name))
  );
  const why = "would not notice one, since it is older or has the secret turned off";
  return unaware && `the box in ${join(home, unaware.name)} ${why}`;
}
