// Keeps an export's copy of the grid file out of git, if the grid has a secret that git does not
// have yet. Any other export stays visible, since many users deploy by committing it.

import { basename, dirname } from "@std/path";
import { unlessThrown } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { natsServers } from "../../core/grid/nats_servers.ts";
import { addIgnoreRules, isInRepository, ruleFor } from "../../admin/git/ignore_rules.ts";

/** Whether a token, or the password of a NATS server, is written out in the grid file. */
export function hasSecret({ agents, links }: Grid): boolean {
  return agents.values().some(({ attrs }) => typeof attrs.token === "string") ||
    natsServers(links?.nats ?? "").some((url) => url.includes("@"));
}

function isTracked(file: string): boolean {
  const args = ["--literal-pathspecs", "ls-files", "--error-unmatch", "--", basename(file)];
  const git = new Deno.Command("git", { args, cwd: dirname(file), stdout: "null", stderr: "null" });
  return unlessThrown(() => git.outputSync().success) ?? false;
}

/**
 * Adds the file `copy` to .gitignore if it has a secret of the grid that git could commit, and
 * returns a warning.
 */
export function ignoreCopy(grid: Grid, copy: string): string | undefined {
  if (!hasSecret(grid) || !isInRepository(copy) || isTracked(grid.file)) return undefined;
  // The output may be a device or a pipe.
  if (!Deno.statSync(copy).isFile) return undefined;
  const found = `${copy} has the grid's token or password`;
  return addIgnoreRules(dirname(copy), [ruleFor(basename(copy))])
    ? `${found}, so the .gitignore beside it names it`
    : `${found}, and the .gitignore beside it cannot be written; keep the file out of git`;
}
