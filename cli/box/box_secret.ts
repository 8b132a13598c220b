// Whether a box that is started alone creates the secret of its grid, and its warning if the grid stays without one.

import { findSecret } from "../../admin/keys/secret.ts";
import { watchForSecret } from "../../admin/keys/secret_watch.ts";
import type { BoxLog } from "../../box/box_options.ts";
import { unlessThrown } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { BoxId } from "../../core/id.ts";
import { startTimer, stopTimer } from "../../transport/timer.ts";
import { usesSecret } from "../grid/secret.ts";
import type { Call } from "../shell/command.ts";

/** How long the other boxes may take to start before the warning. */
const warningMs = 10_000;

/** Any box of a grid with only these types may be GoOvid's, which knows no secret. */
const goOvidType = /^(chat|dummy|kvs_(client|replica|tty)|paxos_(client|controller|replica))$/;

/**
 * Creates the secret only with `--secret`, since released scripts may reach a box from any folder. Dispose of the result
 * when the box ends.
 *
 * @param grid That of the file. The box may run another version.
 */
export function provideSecret(
  grid: Grid,
  box: BoxId,
  call: Call,
  log: BoxLog,
): Disposable | undefined {
  const isAsked = call.has("secret");
  // The parent of a supervised box has created the secret, if it wants one.
  const isExempt = call.has("supervised") ||
    grid.agents.values().every(({ type }) => goOvidType.test(type));
  if (!usesSecret(call) || (isExempt && !isAsked)) return undefined;
  const held = new DisposableStack();
  const { obstacle } = held.use(watchForSecret(grid, box, isAsked));
  // A box that joins gets the secret of the running grid.
  if (obstacle === undefined || call.has("join")) return held;
  const warn = () => {
    if (unlessThrown(() => findSecret(grid)) !== undefined) return;
    log.warn(
      `the grid has no secret, so every user of this machine can control it: ${obstacle}. ` +
        "Start all boxes from one grid file, with --secret",
    );
  };
  held.adopt(startTimer(warningMs, warn), stopTimer);
  return held;
}
