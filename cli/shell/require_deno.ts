// The check of the runtime's version, for the program and the tools when they run from a clone.

import { exitCodes } from "./command.ts";
import { printError } from "./output.ts";

/** The version of Deno that Ovid is tested and built with, and the oldest that it accepts. */
export const denoVersion = "2.9.5";

/** Ends the process in an older Deno, which would fail later for a missing function. */
export function requireDeno(): void {
  const found = Deno.version.deno;
  // Compare padded strings, since a numeric collation would load locale data at every start.
  const padded = (version: string) => version.replaceAll(/\d+/g, (part) => part.padStart(4, "0"));
  if (padded(found) >= padded(denoVersion)) return;
  printError(
    `ovid: Cannot run on Deno ${found}, expected ${denoVersion} or later. ` +
      `Write \`npx -y deno@${denoVersion}\` in place of \`deno\`, or run \`deno upgrade\``,
  );
  Deno.exit(exitCodes.usage);
}
