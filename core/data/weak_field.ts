// A WeakMap for keys that come and go by the million, such as cached entities. Each entry of a real WeakMap costs the
// garbage collector microseconds. This one keeps the value in a private field of the key, which nothing else can see.

export interface WeakField<T> {
  get(object: object): T | undefined;
  set(object: object, value: T | undefined): void;
}

/** A subclass adds its private fields to the object that this constructor returns. */
class Given {
  constructor(object: object) {
    return object;
  }
}

export function weakField<T>(): WeakField<T> {
  return class Field extends Given {
    #value: T | undefined;

    static get(object: object): T | undefined {
      return #value in object ? object.#value : undefined;
    }

    static set(object: object, value: T | undefined): void {
      if (#value in object) object.#value = value;
      else if (value !== undefined) new Field(object).#value = value;
    }
  };
}
