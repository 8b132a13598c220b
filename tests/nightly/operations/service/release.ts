// What differs between two deploys of the service. Ovid compares the text of an `index`, so the agents only declare
// `release`, and a deploy writes its values into their source.

export interface Release {
  readonly version: number;
  /** The divisor of the indexed field `band`. */
  readonly bands: number;
  /** What fails for the fragile users. */
  readonly flaw: "none" | "upgradeThrows" | "upgradeMisfits" | "indexThrows" | "indexTooLong";
}
