// What the answers of the counter must be: for each name, the sum of all amounts so far.

import type { Model } from "ovid/sim";

type Add = { name: string; amount: number };

export default {
  initial: () => 0,
  apply(sum, operation) {
    const state = sum + (operation as Add).amount;
    return { state, result: state };
  },
  encode: String,
  partition: (operation) => (operation as Add).name,
  isSum: true,
} satisfies Model<number>;
