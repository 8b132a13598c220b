// Reads the dates and times that an operator types.

// deno-lint-ignore ovid/pure -- A text with a zone reads neither the clock nor the local zone.
const dateOf = (zonedText: string): Date => new Date(zonedText);

const momentPattern =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(?:(:\d\d)(?:[.,](\d+))?)? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?)?$/;

export interface ParsedTime {
  /** Milliseconds since 1970. A text without a zone is read as UTC. */
  readonly at: number;
  /** The smallest unit that the text has, from a day to a millisecond. */
  readonly precisionMs: number;
  /** The date and time to the second, without the zone. */
  readonly local: string;
  readonly hasZone: boolean;
}

/** Reads a date as in RFC 3339, whose time and zone may be missing; undefined for other text. */
export function parseMoment(text: string): ParsedTime | undefined {
  const [, day, minute, second, fraction = "", zone] =
    momentPattern.exec(text.trim().toUpperCase()) ?? [];
  const local = `${day}T${minute ?? "00:00"}${second ?? ":00"}`;
  const exact = `${local}.${fraction.padEnd(3, "0").slice(0, 3)}`;
  const offset = zone?.replace("UTC", "Z").replace(
    /^(.\d\d):?(\d\d)?$/,
    (_, hours, minutes = "00") => `${hours}:${minutes}`,
  );
  const moment = dateOf(exact + (offset ?? "Z"));
  // Refuse impossible dates: JavaScript reads February 30 as a day in March.
  if (Number.isNaN(moment.getTime()) || dateOf(`${exact}Z`).toJSON() !== `${exact}Z`) {
    return undefined;
  }
  const precisionMs = fraction ? 1 : second ? 1000 : minute ? 60_000 : 86_400_000;
  return { at: moment.getTime(), precisionMs, local, hasZone: zone !== undefined };
}

/** Like {@linkcode parseMoment}, but a time of day needs a zone. A day alone is in UTC. */
export function parseZonedMoment(text: string): ParsedTime | undefined {
  const moment = parseMoment(text);
  return moment?.hasZone || !text.includes(":") ? moment : undefined;
}
