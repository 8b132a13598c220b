// Collects all of a user's code that one option of a definition can reach: the declarations that it
// names, those that they name, and the effects that may change any of their values.

import { isFunction } from "../compile/syntax.ts";
import type { EffectTarget, LoadEffects } from "./effects.ts";
import type { ModuleCode, Modules, ModuleVariable } from "./modules.ts";
import type { OptionCode } from "./option.ts";
import { outlineOf } from "./outline.ts";

export interface Reach {
  /**
   * The reached code, normalized: equal words mean equal behaviour, wherever a declaration stands or is imported from.
   */
  readonly words: readonly string[];
  /** Whether the versions of packages count. */
  readonly usesPackages: boolean;
}

/** The globals that are the same in all programs, unless an effect changes them. */
export const languageNames: ReadonlySet<string> = new Set(
  `undefined NaN Infinity Array BigInt Boolean Date Error Intl JSON Map Math Number Object RangeError
  RegExp Set String Symbol TypeError isFinite isNaN parseFloat parseInt encodeURIComponent
  decodeURIComponent structuredClone`.split(/\s+/),
);

/** The reach of some code; undefined if that is in doubt. */
export function reachOf(
  modules: Modules,
  effects: LoadEffects,
  option: OptionCode,
): Reach | undefined {
  const words: string[] = [];
  const codes = new Set(option.codes);
  const numbers = new Map<ModuleVariable, number>();
  const targets = new Set<EffectTarget>(["globals", ...option.variables]);
  if (option.variables.length > 0) targets.add("variables");
  let usesPackages = false;
  let isOrdered = false;
  let done = 0;
  do {
    for (const code of codes.values().drop(done)) {
      done++;
      words.push(outlineOf(code.node).words.join(" "));
      for (const { name, referent } of effects.usesIn(code)) {
        if (referent.kind === "unknown" || referent.kind === "namespace") return undefined;
        if (referent.kind === "variable") {
          words.push(`${referent.name} ${numbers.getOrInsert(referent, numbers.size)}`);
          targets.add(referent);
          isOrdered ||= referent.declarations.length > 1;
          for (const each of referent.declarations) codes.add(each);
          continue;
        }
        words.push(`${referent.kind} ${referent.name}`);
        // A package may have added any other global.
        const isAdded = referent.kind === "global" && !languageNames.has(name) &&
          !/^(process|Deno)$/.test(name);
        if (isAdded || referent.kind === "package") targets.add("packages");
        usesPackages ||= targets.has("packages") || referent.kind === "zod";
      }
    }
    for (const effect of effects.all) {
      if (effect.targets.isDisjointFrom(targets)) continue;
      codes.add(effect);
      isOrdered = true;
    }
  } while (done < codes.size);
  return { words: isOrdered ? [...words, ...orderOf([...codes], modules)] : words, usesPackages };
}

/** The order in which some pieces of code run, with and without the imports that TypeScript may drop. */
function orderOf(codes: readonly ModuleCode[], modules: Modules): string[] {
  return [false, true].map((dropsUnused) => {
    const byModule = Map.groupBy(
      codes.entries().filter(([, { node }]) => !isFunction(node)),
      ([, { module }]) => module,
    );
    return modules.inOrder(dropsUnused).flatMap((module) =>
      byModule.get(module)?.sort(([, a], [, b]) => (a.node.start ?? 0) - (b.node.start ?? 0)).map((
        [at],
      ) => at) ?? []
    ).join();
  });
}
