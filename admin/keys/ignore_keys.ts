// Keeps the private keys of a grid out of git. Certificates are public, and some users commit them, so they get no rule.

import { basename, dirname } from "@std/path";
import { unlessThrown } from "../../core/error.ts";
import type { GridSecurity } from "../../core/grid/grid.ts";
import { exists } from "../../box/if_there.ts";
import { authorityKeyOf, namesWithCertificates, securityFiles } from "./security.ts";
import { addIgnoreRules, ruleFor } from "../git/ignore_rules.ts";

/** Makes git ignore the file of one key. Returns false if the rule cannot be written. */
export function ignoreKey(path: string): boolean {
  return addIgnoreRules(dirname(path), [ruleFor(basename(path))]);
}

/** The private keys of a grid that are on this machine, with that of its authority. */
export function keysHere(gridFile: string, security: GridSecurity): string[] {
  const { ca, key } = securityFiles(gridFile, security, "{name}");
  const named = (unlessThrown(() => namesWithCertificates(gridFile, security)) ?? [])
    .map((name) => securityFiles(gridFile, security, name).key);
  // A path without {name} names one key itself.
  return [authorityKeyOf(ca), key, ...named].filter((path) => unlessThrown(() => exists(path)));
}
