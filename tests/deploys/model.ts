// What the entities of edits.ts must show, and which deploys must be refused. It knows no schema, record or default
// that is implied: an entity gets each default once, when it first shows it.

import type { Code } from "./edits.ts";

type Numbers = Record<string, number>;

const namesOf = ({ fields }: Code): string => Object.keys(fields).sort().join();

export class Model {
  readonly entities = new Map<string, Numbers>();
  /** All code that has run, the present one last. */
  readonly history: Code[];

  constructor(code: Code) {
    this.history = [code];
  }

  get code(): Code {
    return this.history.at(-1);
  }

  set(key: string, numbers: Numbers): void {
    this.entities.set(key, this.#withDefaults({ ...this.entities.get(key), ...numbers }));
  }

  shown(key: string): Numbers {
    const all = Object.entries(this.entities.get(key));
    return Object.fromEntries(all.filter(([name]) => name in this.code.fields));
  }

  /** Whether this code would lose a stored value, or give the entities other keys. */
  mustRefuse(next: Code): boolean {
    const { code, entities, history } = this;
    const all = [...entities.values()];
    if (this.#newStep(next) !== undefined) {
      const converted = all.flatMap((numbers) => Object.keys(this.#converted(numbers, next)));
      return converted.some((name) => !(name in next.fields));
    }
    if (next.keyedBy !== code.keyedBy) return true;
    if (history.some((each) => each.version === next.version && namesOf(each) === namesOf(next))) {
      return false;
    }
    return Object.entries(code.fields).some(([name, fallback]) =>
      !(name in next.fields) && all.some((numbers) => (numbers[name] ?? fallback) !== fallback)
    );
  }

  deploy(next: Code): void {
    for (const [key, numbers] of this.entities) {
      this.entities.set(key, this.#converted(numbers, next));
    }
    this.history.push(next);
    for (const key of this.entities.keys()) this.set(key, {});
  }

  #newStep({ version, steps }: Code) {
    return version > this.code.version ? steps[version] : undefined;
  }

  #converted({ ...numbers }: Numbers, next: Code): Numbers {
    const { drops = [], move } = this.#newStep(next) ?? {};
    for (const name of drops) delete numbers[name];
    if (move === undefined || !(move.from in numbers)) return numbers;
    const value = numbers[move.from];
    delete numbers[move.from];
    return { ...numbers, [move.to]: value * move.factor };
  }

  #withDefaults(numbers: Numbers): Numbers {
    const defaults = Object.entries(this.code.fields).filter(([, value]) => value !== null);
    return { ...Object.fromEntries(defaults), ...numbers };
  }
}
