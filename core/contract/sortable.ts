// The option `sortable`. An entry is a field, or a composite: some fields by whose values a list filters, and last the
// field that orders the entities with those values.

/** The fields to filter by, and last the one to order by. */
export type Composite = readonly string[];

export type SortableEntry = string | Composite;

/** The fields that a list can order by, and filter by a range. Sent to threads as source code, so it must be self-contained. */
export function sortableFieldsOf(
  { sortable = [] }: { readonly sortable?: readonly SortableEntry[] | undefined },
): string[] {
  return [
    ...new Set(sortable.flatMap((entry) => typeof entry === "string" ? entry : entry.slice(-1))),
  ];
}

export function compositesOf(
  { sortable = [] }: { readonly sortable?: readonly SortableEntry[] | undefined },
): Composite[] {
  return sortable.filter((entry) => typeof entry !== "string");
}

/** A composite as its author writes it. The index has it as a field of that name. Self-contained. */
export const nameOfComposite = (composite: Composite): string => JSON.stringify(composite);

/** The names of all that an index keeps in order. */
export const sortedNamesOf = (agent: Parameters<typeof compositesOf>[0]): string[] => [
  ...sortableFieldsOf(agent),
  ...compositesOf(agent).map(nameOfComposite),
];
