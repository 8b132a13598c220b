// The rules that release 0.2.0 changed, and that programs of 0.1.0 rely on. An agent's entry chooses one of the two sets.
// They govern only what an agent does next. The meaning of a stored record never depends on them.

/** The release whose rules an agent follows. */
export type Compatibility = "0.1" | "0.2";

export const compatibilities: readonly Compatibility[] = ["0.1", "0.2"];

/** @internal */
export interface Rules {
  readonly compatibility: Compatibility;
  /** Whether workflows keep to format 4 in how they restart, are cancelled, and treat their children. */
  readonly keepsFormat4Runs: boolean;
  /** Whether an activity with an unusable result waits for repair. Otherwise it fails. */
  readonly awaitsRepair: boolean;
  /** Whether handlers get the errors of activities without secrets, as logs always do. */
  readonly redactsResults: boolean;
  /** Whether `ovid box` may run activities in another process. */
  readonly isolatesActivities: boolean;
  /** Whether `ctx.update` skips the nested values that are stored already. */
  readonly skipsStoredParts: boolean;
  /** Whether a state that contradicts its schema is refused, when it is loaded and after `apply`. */
  readonly requiresType: boolean;
  /** Whether a handler that keeps throwing makes `ovid status` fail. */
  readonly reportsThrowing: boolean;
  /** Replaces the default of `handlerMs`. */
  readonly handlerMs?: number;
  /** Replaces defaults of a gateway. */
  readonly gatewayAttrs?: { readonly metrics: boolean };
}

const dayMs = 86_400_000;

const rules: Readonly<Record<Compatibility, Rules>> = {
  "0.1": {
    compatibility: "0.1",
    keepsFormat4Runs: true,
    awaitsRepair: false,
    redactsResults: false,
    isolatesActivities: false,
    skipsStoredParts: false,
    requiresType: false,
    reportsThrowing: false,
    handlerMs: dayMs,
    gatewayAttrs: { metrics: false },
  },
  "0.2": {
    compatibility: "0.2",
    keepsFormat4Runs: false,
    awaitsRepair: true,
    redactsResults: true,
    isolatesActivities: true,
    skipsStoredParts: true,
    requiresType: true,
    reportsThrowing: true,
  },
};

/** @throws {RangeError} for an unknown value, which a program without types may give. */
export function rulesOf(
  { compatibility = "0.2" }: { readonly compatibility?: Compatibility | undefined },
): Rules {
  if (compatibilities.includes(compatibility)) return rules[compatibility];
  throw new RangeError(
    `Cannot use the compatibility ${JSON.stringify(compatibility)}, expected "0.1" or "0.2"`,
  );
}
