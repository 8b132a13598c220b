// A composite: one entry of a grid file that stands for several agents. shop.json has one.

import { defineService } from "ovid/grid";

export default defineService({
  type: "shop",
  doc: "A till on the first box, and its counter, which survives the loss of any box.",
  expand: ({ name, boxes }) => ({
    till: { type: "./till.ts", box: boxes[0], routes: { counter: [`${name}/counter`] } },
    counter: { type: "./my_counter.ts", boxes },
  }),
});
