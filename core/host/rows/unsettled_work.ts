// Spares the deletions of an entity from reading all its pending work each time. Work is settled
// once deletions have nothing more to do with it: see ../work/deletion.ts. This is only a cache, and
// an entity that it does not know has all its work read.

/** How much work an entity must have to be worth remembering. */
const workCountMin = 16;

/** How many entities are remembered. */
const entitiesMax = 10_000;

export class UnsettledWork {
  /** By entity, the ids of the work that has not been settled since its latest change. */
  readonly #ids = new Map<string, Set<string>>();
  readonly #idsOf: (key: string) => Iterable<string>;
  readonly #undo: (act: () => void) => void;

  /**
   * @param idsOf Reads the ids of all work of an entity.
   * @param undo Registers a function that runs if the step is rolled back.
   */
  constructor(idsOf: (key: string) => Iterable<string>, undo: (act: () => void) => void) {
    this.#idsOf = idsOf;
    this.#undo = undo;
  }

  /** The ids of an entity's unsettled work, and perhaps of more of its work, in sorted order. */
  of(key: string): string[] {
    const known = this.#ids.get(key);
    if (known !== undefined) return [...known].sort();
    const ids = [...this.#idsOf(key)];
    if (this.#ids.size >= entitiesMax) this.#ids.clear();
    if (ids.length >= workCountMin) this.#ids.set(key, new Set(ids));
    return ids.sort();
  }

  settle(key: string, id: string): void {
    if (this.#ids.get(key)?.delete(id)) this.#undo(() => this.#ids.get(key)?.add(id));
  }

  /** Call this for each change of some work, also for one that a rollback makes. */
  noteChange(key: string | undefined, id: string, isPending: boolean): void {
    const ids = key === undefined ? undefined : this.#ids.get(key);
    if (isPending) ids?.add(id);
    else ids?.delete(id);
  }
}
