// Decides which kinds of faults a run may have, by the entries of fault_table.ts.

import { type FaultKind, faultNames } from "../../core/config/fault_kinds.ts";
import type { GridTraits, ScenarioTraits } from "./fault.ts";
import { faultTable } from "./fault_table.ts";

/** Returns `kinds`, plus every kind of fault that needs one of them, directly or not. */
export function withDependents(kinds: readonly FaultKind[]): FaultKind[] {
  const isAmong = (kind: FaultKind): boolean =>
    kinds.includes(kind) || faultTable[kind].needs.some(isAmong);
  return faultNames.filter(isAmong);
}

export function appliesToScenario(kind: FaultKind, traits: ScenarioTraits): boolean {
  return faultTable[kind].applies.scenario?.(traits) ?? true;
}

export function appliesToGrid(kind: FaultKind, traits: GridTraits): boolean {
  const { grid, unlessGridSpares = [] } = faultTable[kind].applies;
  if (unlessGridSpares.some((other) => traits.settings.spares.includes(other))) return false;
  return grid?.(traits) ?? true;
}
