// Finds the package's file that a tsconfig.json `extends`. get-tsconfig has tsc's rules for that,
// such as links, `exports` and the field `tsconfig`. It needs Node's library, so tsconfig.ts gets
// this function from its caller.

import { resolve } from "@std/path";
import { parseTsconfig } from "get-tsconfig";
import { unlessThrown } from "../../core/error.ts";

/** The key under which get-tsconfig caches the text of a file. */
const textKey = /^readFileSync:(.*):utf8$/s;

/**
 * get-tsconfig gives only the merged options, and nothing if one file is missing. Its cache stands
 * in for the disk here, so that it follows a single name, and tells which file it has come to.
 */
class OneStep extends Map<string, string> {
  readonly configs: string[] = [];

  constructor(readonly name: string) {
    super();
  }

  override get(key: string): string | undefined {
    const [, file] = textKey.exec(key) ?? [];
    if (file === undefined || file.endsWith("package.json")) return super.get(key);
    const isFirst = this.configs.push(resolve(file)) === 1;
    return JSON.stringify(isFirst ? { extends: this.name } : {});
  }
}

/** The file that `name` means in the `extends` of `config`; undefined if it means no file. */
export function findPackagedBase(name: string, config: string): string | undefined {
  const step = new OneStep(name);
  unlessThrown(() => parseTsconfig(config, step));
  return step.configs[1];
}
