// The table of faults in docs/reference/simulator.md, from the simulator's own table.

import { faultTable } from "../../sim/faults/fault_table.ts";
import { table } from "./markdown.ts";

export function faultBlocks(): Record<string, string> {
  const list = (kinds: readonly string[]) => kinds.map((kind) => `\`${kind}\``).join(", ");
  const rows = Object.entries(faultTable).map(([kind, { does, needs, applies }]) => {
    const inGrid = applies.unlessGridSpares ? `(${list(applies.unlessGridSpares)})` : "";
    return [list([kind]), does, `${list(needs)} ${inGrid}`.trim()];
  });
  return { faults: table(["fault", "does", "needs"], rows) };
}
