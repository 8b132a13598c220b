// A box of release 0.2.0 reports a store that it cannot read only in words.

/** Whether these words say that a store cannot be opened now, and not that it is damaged. */
export function saysUnavailable(damage: string): boolean {
  return damage.startsWith("Cannot use the store");
}
