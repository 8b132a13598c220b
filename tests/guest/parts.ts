// The tests that need a guest. Each part boots its own, and can run alone.

import { cutPower } from "./power/power.ts";
import { compose } from "./supervisors/compose.ts";
import { runScenario } from "./supervisors/scenario.ts";
import { systemd } from "./supervisors/systemd.ts";

interface PartOptions {
  /** An empty folder for disks and logs. */
  readonly folder: string;
  /** A self-extracting executable of Ovid. */
  readonly program: string;
  readonly print: (line: string) => void;
}

export const parts: Readonly<Record<string, (options: PartOptions) => Promise<void>>> = {
  systemd: (options) => runScenario(systemd, options),
  compose: (options) => runScenario(compose, options),
  power: cutPower,
};
