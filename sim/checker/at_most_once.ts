// Finds operations that were executed more often than requested. A history shows this only if a
// client reads at the right time; the list of what a store has executed always shows it. Any
// scenario can check such a list.

/**
 * Describes the first operation that was executed more often than requested, with its positions in
 * `executed`; undefined if none was.
 *
 * @param executed What one log or store has executed, in order, under names that the scenario
 * chooses.
 * @param timesAsked How often the operation with a name was requested; default once, for unique
 * names.
 */
export function excessIn(
  executed: Iterable<string>,
  timesAsked: (operation: string) => number = () => 1,
): string | undefined {
  const all = [...executed];
  const places = Map.groupBy(all.keys(), (place) => all[place] ?? "");
  for (const [operation, mine] of places) {
    const { length } = mine;
    if (length <= timesAsked(operation)) continue;
    const times = length === 1 ? "once" : length === 2 ? "twice" : `${length} times`;
    const list = mine.map((place) => place + 1).join(" and ");
    return `${operation} was executed ${times}, as ${list} of all`;
  }
}
