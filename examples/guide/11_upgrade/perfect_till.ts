// The model of a perfect till. It knows no versions: a sale without a tip is one with a tip of 0.

import type { Model } from "ovid/sim";
import { z } from "zod";

const request = z.object({ type: z.string(), price: z.int(), tip: z.int().default(0) });

const perfectTill: Model<number> = {
  initial: () => 0,
  apply(before, operation) {
    const { type, price, tip } = request.parse(operation);
    const cash = type === "sell" ? before + price + tip : before - price;
    return { state: cash, result: { type: "cash", cash } };
  },
  encode: String,
};

export default perfectTill;
