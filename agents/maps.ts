// Maps in the state of an agent that must not grow for ever. They stay plain data.

/** Adds to the count of a key. A key whose count is 0 has no entry. */
export function addCount<K>(counts: Map<K, number>, key: K, amount: number): void {
  const count = (counts.get(key) ?? 0) + amount;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}

/** Makes an entry the newest. If the map then has more than `sizeMax`, removes the oldest and returns its value. */
export function setNewest<K, V>(map: Map<K, V>, key: K, value: V, sizeMax: number): V | undefined {
  map.delete(key);
  map.set(key, value);
  const [oldest] = map.size > sizeMax ? map : [];
  if (oldest === undefined) return undefined;
  map.delete(oldest[0]);
  return oldest[1];
}
