// Binary search over anything that has indexes.

/** Binary search: how many numbers from 0 to `size - 1` satisfy `isBefore`, which must hold for the first ones only. */
export function countBefore(size: number, isBefore: (index: number) => boolean): number {
  let low = 0;
  let high = size;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
