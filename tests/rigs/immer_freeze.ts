// Imitates how Immer freezes the result of `produce`, so that quick tests need not install it.

function refuse(): never {
  throw new Error("This object has been frozen and should not be mutated");
}

/** Freezes a value at any depth. Up to 10.1.1, Immer assigns the methods of a Map or a Set; later it defines them. */
export function immerFreeze<T>(value: T, how: "assign" | "define" = "define"): T {
  const isLeaf = value instanceof Date || value instanceof Uint8Array;
  if (isLeaf || Object.isFrozen(value)) return value;
  const isCollection = value instanceof Map || value instanceof Set;
  for (const name of isCollection ? ["set", "add", "clear", "delete"] : []) {
    if (how === "assign") Object.assign(value as object, { [name]: refuse });
    else Object.defineProperty(value, name, { value: refuse });
  }
  Object.freeze(value);
  const parts = isCollection ? value.values() : Object.values(value as object);
  for (const part of parts) if (typeof part === "object") immerFreeze(part, how);
  return value;
}
