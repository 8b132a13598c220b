// A workflow of three durable steps, each of which doubles a number.

import { defineWorkflow } from "ovid";
import { z } from "zod";

export default defineWorkflow({
  type: "doubling",
  unknownFields: "drop",
  input: z.int(),
  output: z.int(),
  activities: { double: { input: z.int(), output: z.int() } },
  *run(flow, input) {
    const first = yield* flow.run("double", input);
    const second = yield* flow.run("double", first);
    return yield* flow.run("double", second);
  },
});
