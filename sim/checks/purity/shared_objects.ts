// Notices a change of an object that is in more than one state. A constant that nothing changes may be shared.

import { digestOf } from "../../../core/data/digest.ts";

/** The owner of what is in no running state, such as a new initial one. */
export const noOwner = "";

export class SharedObjects {
  /** Null for an object that has had several. */
  readonly #owners = new WeakMap<object, string | null>();

  /** Notes whose objects these are. The result gives the place of a shared one that has changed since. */
  claim(state: object, owner: string): () => string | undefined {
    const places = new Map<object, string>([[state, ""]]);
    const shared: [object, number][] = [];
    for (const [object, place] of places) {
      if (this.#owners.getOrInsert(object, owner) !== owner) {
        this.#owners.set(object, null);
        shared.push([object, digestOf(object)]);
      }
      if (ArrayBuffer.isView(object)) continue;
      const parts = object instanceof Map
        ? object
        : Object.entries(object instanceof Set ? [...object] : object);
      for (const [name, part] of parts) {
        if (typeof part === "object" && part !== null) places.getOrInsert(part, `${place}.${name}`);
      }
    }
    return () => {
      const [changed] = shared.find(([object, digest]) => digestOf(object) !== digest) ?? [];
      return changed && places.get(changed)?.slice(1);
    };
  }
}
