// The machines that come with Ovid.

import { gobbyService } from "./gobby/service.ts";
import { counter } from "./machine/counter.ts";
import { kv } from "./machine/kv.ts";
import type { Machines } from "./machine/machine.ts";

/** The built-in machines. */
export const builtInMachines: Machines = new Map(
  [counter, gobbyService, kv].map((machine) => [machine.name, machine]),
);
