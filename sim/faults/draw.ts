// Draws a seed's fault profile and schedule, by the entries of fault_table.ts.

import { activityFaults, type FaultKind, faultNames } from "../../core/config/fault_kinds.ts";
import { deriveSeed, pick, randomInteger, seededRandom } from "../../core/random.ts";
import type { Late } from "../world/network.ts";
import type { ConstantFault } from "./fault.ts";
import { faultTable } from "./fault_table.ts";
import {
  type Climate,
  type FaultProfile,
  faultRandom,
  type FaultScene,
  type FaultStep,
} from "./schedule.ts";

/** The kinds of faults that together make some messages late in a run with races. */
const lateMessageFaults: readonly FaultKind[] = ["heavyTail", "reorder"];

/** How many times rarer all other faults are in a run with races. */
const rarityBesideRaces = 4;

/** Draws which kinds of faults a seed has, and how severe the constant ones are. */
export function drawFaultProfile(seed: bigint, climate: Climate = {}): FaultProfile {
  const { loss, churnShare = 0, racingTypes, spares = [] } = climate;
  const draw = (kind: FaultKind) => seededRandom(deriveSeed(seed, `whether ${kind}`))();
  // Churn and stragglers come together, so one draw decides on both.
  const hasChurn = draw("straggler") < churnShare && !spares.includes("churn");
  const faults = faultNames.filter((kind) => {
    const { share, besideChurn } = faultTable[kind];
    if (kind === "loss" && loss !== undefined) return true;
    if (spares.includes(kind) || (hasChurn && !besideChurn)) return false;
    if (share === "churnShare") return hasChurn;
    if (racingTypes === undefined || hasChurn) return draw(kind) < share;
    return lateMessageFaults.includes(kind) || draw(kind) < share / rarityBesideRaces;
  });
  return profileOf(seed, faults, climate);
}

/** Returns a seed's fault profile without `kinds`. The remaining faults keep their severity. */
export function withoutFaults(
  seed: bigint,
  profile: FaultProfile,
  kinds: readonly FaultKind[],
  climate: Climate = {},
): FaultProfile {
  const faults = profile.faults.filter((kind) => !kinds.includes(kind));
  const { late: _, ...others } = climate;
  // Removing the fault `delay` also removes the scenario's `late` messages, which every run has
  // otherwise.
  return profileOf(seed, faults, kinds.includes("delay") ? others : climate);
}

function profileOf(
  seed: bigint,
  faults: readonly FaultKind[],
  climate: Climate,
): FaultProfile {
  const { late: given, compactBytesMin = 512, racingTypes } = climate;
  const has = (kind: FaultKind) => faults.includes(kind);
  const severity = (kind: ConstantFault) =>
    has(kind) ? faultTable[kind].severity(faultRandom(seed, kind), climate) : undefined;
  const attemptFaults = activityFaults.filter(has).map((kind) => [kind, severity(kind)]);
  const racing = given === undefined && lateMessageFaults.every(has)
    ? drawLateType(seed, racingTypes)
    : undefined;
  const late = given ?? racing;
  const uniformMaxUs = severity("delay") ?? 1_000;
  const tailFactor = racing ? undefined : severity("heavyTail");
  const syncMaxUs = severity("slowDisk");
  return {
    faults,
    ...attemptFaults.length > 0 && { activities: Object.fromEntries(attemptFaults) },
    network: {
      latency: tailFactor === undefined
        ? { minUs: 100, maxUs: uniformMaxUs }
        : { minUs: 100, maxUs: uniformMaxUs * tailFactor, heavyTail: true },
      loss: severity("loss") ?? 0,
      duplicate: severity("duplicate") ?? 0,
      // A message that overtakes is never late.
      reorder: racing ? 0 : severity("reorder") ?? 0,
      ...late === undefined ? {} : { late },
    },
    disk: {
      sync: syncMaxUs !== undefined
        ? { minUs: 50, maxUs: syncMaxUs, heavyTail: true }
        : { minUs: 50, maxUs: 500 },
      tornTails: has("tornTail"),
      // The threshold is small, so that the journals of short runs are compacted too.
      compactBytes: compactBytesMin <<
        randomInteger(seededRandom(deriveSeed(seed, "compact")), 0, 6),
    },
    driftPpm: severity("drift") ?? 0,
  };
}

/** Makes most messages of one type late enough for several whole requests to overtake them. */
function drawLateType(seed: bigint, types: readonly string[] = []): Late | undefined {
  const random = faultRandom(seed, "heavyTail");
  const type = pick(random, types);
  if (type === undefined) return undefined;
  const maxUs = randomInteger(random, 10_000, 100_000);
  return { type, share: randomInteger(random, 50, 100) / 100, minUs: 1_000, maxUs };
}

/** Draws a seed's fault steps for the kinds in `profile.faults`, sorted by step id. */
export function drawSchedule(seed: bigint, profile: FaultProfile, scene: FaultScene): FaultStep[] {
  return profile.faults
    .flatMap((kind) => {
      const fault = faultTable[kind];
      if (!("steps" in fault)) return [];
      return fault.steps(faultRandom(seed, kind), scene).map((step) => ({
        step,
        rank: fault.rank,
      }));
    })
    .sort((a, b) => a.rank - b.rank || a.step.atUs - b.step.atUs)
    .map(({ step }, index) => ({ id: index + 1, ...step }));
}
