// How the generated clients of one run behave. Each seed draws other weights, so that in some runs
// state builds up that a uniform mix of requests would undo. See Groce and others, "Swarm Testing"
// (ISSTA 2012).

import { pick, type Random } from "../../../core/random.ts";
import type { Offer } from "./offers.ts";

export interface Habits {
  /**
   * Whether the run is deep: clients use few entities, and ask each around the times of its alarms.
   */
  readonly isDeep: boolean;
  /**
   * Whether the run is focused: requests name few entities of other agents (see references.ts), and
   * some types of request are left out.
   */
  readonly isFocused: boolean;
  /**
   * In a focused run, the weight of a request that creates an entity, which then calls one that the
   * request has named.
   */
  readonly frontWeight: number;
  /** The share of times that are the present, so that they rise from request to request. */
  readonly presentShare: number;
  /** The share of texts that get another spelling. */
  readonly spellingShare: number;
  /** The weight of reusing an amount that was seen earlier in the run. */
  readonly knownAmount: number;
  /** The shares of values that are at a bound, and that are anywhere in their range. */
  readonly boundaryShare: number;
  readonly wideShare: number;
  /** The share of flags that are true. */
  readonly trueShare: number;
  /** The share of requests that repeat an earlier one. */
  readonly repeatShare: number;
  /** How strongly clients prefer the entity that changed last. */
  readonly recentEntityWeight: number;
  /** How strongly clients prefer the request that is declared after an entity's latest one. */
  readonly nextRequestWeight: number;
  /** How strongly clients follow up a value that a service has given out (see leads.ts). */
  readonly leadWeight: number;
  /**
   * The weight of a value that suits a field only by its form, and the weight of a value that
   * another field of the request already has.
   */
  readonly otherName: number;
  readonly sameValue: number;
  /** The weight of a new key when enough keys are already in use. */
  readonly turnover: number;
  /** The weight of each type of request, by agent and type. */
  readonly types: ReadonlyMap<string, number>;
}

/** The share of runs that are focused, in a grid where that is possible. */
const focusedShare = 0.6;

/** @param canFocus Whether any request names another agent's entity. */
export function drawHabits(random: Random, offers: readonly Offer[], canFocus: boolean): Habits {
  const among = (...values: number[]) => pick(random, values) ?? 0;
  const typesAmong = (...weights: number[]) =>
    new Map(offers.map(({ agent, type }) => [`${agent} ${type}`, among(...weights)]));
  const habits: Habits = {
    isDeep: random() < 0.5,
    isFocused: false,
    frontWeight: 1,
    presentShare: 0,
    spellingShare: among(0, 0.1, 0.3),
    knownAmount: among(1, 5, 20),
    boundaryShare: among(0, 0.1, 0.3),
    wideShare: among(0.05, 0.25, 0.6),
    trueShare: among(0.5, 0.7, 0.9),
    repeatShare: among(0.03, 0.1, 0.2),
    recentEntityWeight: among(1, 3, 6),
    nextRequestWeight: among(1, 4, 10),
    leadWeight: among(1, 3, 10),
    otherName: among(0.5, 1, 3),
    sameValue: among(0.03, 0.1, 0.5),
    turnover: among(0.02, 0.1, 0.3),
    types: typesAmong(0.1, 1, 1, 1, 3),
  };
  if (!canFocus || random() >= focusedShare) return habits;
  return {
    ...habits,
    isFocused: true,
    frontWeight: among(3, 10, 30),
    presentShare: among(0, 0.6, 0.95),
    trueShare: among(0.3, 0.5, 0.5, 0.7),
    types: typesAmong(0.002, 0.002, 1, 1, 3),
  };
}

export const weightOfType = ({ types }: Habits, { agent, type }: Offer): number =>
  types.get(`${agent} ${type}`) ?? 1;
