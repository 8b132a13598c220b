// Hashes of the code that a box runs. Its files may have been replaced since it was loaded, as by `git pull`, so their texts
// are kept from that time.

import type { BoxId } from "../../core/id.ts";
import type { ActivitiesByAgent } from "../../box/devices/activities.ts";
import type { LoadedType } from "../../box/start/loader.ts";
import type { LoadedGrid } from "../load.ts";
import { type CodeHashes, hashOf, modulesOf, textsOf } from "../versions.ts";

export class RunningCode {
  /** By the definition or the activities that were made of them. */
  readonly #texts = new WeakMap<object, readonly string[]>();

  /** Call this once the code of a grid is loaded. */
  remember(loaded: LoadedGrid, box: BoxId, activities: ActivitiesByAgent | undefined): void {
    for (const { file, code } of modulesOf(loaded, box, activities)) this.#textsOf(file, code);
  }

  /** The same for one type. */
  rememberType({ file, definition }: LoadedType): void {
    if (file !== undefined) this.#textsOf(file, definition);
  }

  /** The hashes of a grid's code as it was loaded, and the names of the modules whose files are others by now. */
  async hashesOf(
    loaded: LoadedGrid,
    box: BoxId,
    activities: ActivitiesByAgent,
  ): Promise<{ code: CodeHashes; outdated: string[] }> {
    const code: { [name: string]: string } = {};
    const outdated: string[] = [];
    for (const { name, file, code: made } of modulesOf(loaded, box, activities)) {
      code[name] = await hashOf(this.#textsOf(file, made));
      if (code[name] !== await hashOf([...textsOf(file).values()])) outdated.push(name);
    }
    return { code, outdated };
  }

  #textsOf(file: string, code: object | undefined): readonly string[] {
    const read = () => [...textsOf(file).values()];
    return code === undefined ? read() : this.#texts.getOrInsertComputed(code, read);
  }
}
