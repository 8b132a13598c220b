// Tells which files must run only in sandboxes. The rule is about files, and not about types: a grid can name one file in
// several ways, and a module runs every file that it imports.

import { unlessThrown } from "../../core/error.ts";
import { partAdvice } from "../../core/definitions/calls.ts";

const targetOf = (file: string): string => unlessThrown(() => Deno.realPathSync(file)) ?? file;

/** A set of plugin files, whatever links lead to them. */
export class ConfinedFiles {
  readonly #targets: ReadonlySet<string>;

  constructor(files: readonly string[]) {
    this.#targets = new Set(files.map(targetOf));
  }

  has(file: string): boolean {
    return this.#targets.size > 0 && this.#targets.has(targetOf(file));
  }

  /** @throws {Error} if running `module` outside a sandbox would run one of these files. */
  async requireNotImportedBy(module: string): Promise<void> {
    if (this.#targets.size === 0) return;
    const { readSources } = await import("../plugins/sources.ts");
    const { files } = await readSources(module);
    const file = files.keys().find((each) => this.has(each));
    if (file === undefined) return;
    const { callerFilesOf } = await import("../plugins/calls_in_text.ts");
    const advice = callerFilesOf(module, files, () => true).files.has(file)
      ? "Use `import type`, or move what they share to a file of its own"
      : `To call that agent, ${partAdvice}`;
    throw new Error(
      `would run ${file} outside its sandbox, since ${module} imports it. ${advice}`,
    );
  }
}
