// The addresses at which one box dials the others. A running box cannot be given the address of a box that a change
// adds, which in a container is not its name. So each box says where it listens, and the others try that if the usual
// address is silent.

import type { BoxId } from "../core/id.ts";
import type { GridRecord } from "../box/journal/grid_record.ts";

export interface AddressBookOptions {
  /** The addresses of the grid file's boxes. */
  readonly given: ReadonlyMap<BoxId, string>;
  /** The address of a box for which none is given. */
  readonly byDefault: (box: BoxId) => string;
  /** Whether this box may dial an address. */
  readonly mayDial: (address: string) => boolean;
  /** The addresses that the box knew before this start. */
  readonly stored: GridRecord["addresses"];
}

const isWildcard = (address: string): boolean => /^(0\.0\.0\.0|\[::\]):/.test(address);

export class AddressBook {
  readonly #options: AddressBookOptions;
  readonly #given: ReadonlyMap<string, string>;
  readonly #learned: Map<string, string>;

  constructor(options: AddressBookOptions) {
    const { given, byDefault, stored } = this.#options = options;
    // The box may go on with a version whose boxes the file no longer has.
    const earlier = Object.entries(stored?.given ?? {}).filter(([box]) => !given.has(box as BoxId));
    this.#given = new Map([...given].filter(([box, address]) => address !== byDefault(box)));
    this.#learned = new Map([...earlier, ...Object.entries(stored?.learned ?? {})]);
  }

  readonly addressOf = (box: BoxId): string =>
    this.#given.get(box) ?? this.#learned.get(box) ?? this.#options.byDefault(box);

  /** The addresses to keep for the next start. */
  get stored(): NonNullable<GridRecord["addresses"]> {
    return { given: Object.fromEntries(this.#given), learned: Object.fromEntries(this.#learned) };
  }

  /** The addresses at which to look for a box, in order. `told` is where it has said that it listens. */
  candidatesFor(box: BoxId, told?: string): string[] {
    const { byDefault, mayDial } = this.#options;
    const given = this.#given.get(box);
    if (given !== undefined) return [given];
    const own = told === undefined || isWildcard(told) ? [] : [told];
    return [...new Set([this.addressOf(box), byDefault(box), ...own])].filter(mayDial);
  }

  /** Records that a box has answered at one of its candidate addresses. */
  found(box: BoxId, address: string): void {
    if (this.#given.has(box) || address === this.#options.byDefault(box)) this.#learned.delete(box);
    else this.#learned.set(box, address);
  }
}
