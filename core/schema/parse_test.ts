import { assertEquals } from "@std/assert";
import { z } from "zod";
import { parseKeeping } from "./parse.ts";

const line = z.object({ units: z.coerce.number().default(1) });
const [sent, read] = [{ units: "5", note: "x" }, { units: 5, note: "x" }];
const foreign = { "~standard": z.object({ lines: z.array(line) })["~standard"] };

const cases = {
  "fills in a default": [line, {}, { units: 1 }],
  "keeps unnamed fields in lists": [z.array(line.optional()).readonly(), [sent], [read]],
  "keeps them in tuples": [z.tuple([z.lazy(() => line)]), [sent], [read]],
  "keeps them in the option that fits": [z.union([z.object({ note: z.int() }), line]), sent, read],
  "keeps them for another library": [foreign, { lines: [sent], a: 1 }, { lines: [read], a: 1 }],
  "converts by the first option": [z.union([z.coerce.number(), z.string()]), "5", 5],
  "leaves out what a transform has removed": [line.transform(({ units }) => ({ n: units })), sent, {
    n: 5,
    note: "x",
  }],
  "leaves out the old keys of a record": [z.record(z.string().toLowerCase(), z.int()), { A: 1 }, {
    a: 1,
  }],
  "leaves them out if the keys are an enum": [
    z.preprocess(({ A }) => ({ a: A }), z.record(z.enum(["a"]), z.int())),
    { A: 1 },
    { a: 1 },
  ],
  "does not mix the elements of a list that was sorted": [
    z.array(line).transform((all) => all.toReversed()),
    [sent, { units: 1 }],
    [{ units: 1 }, { units: 5 }],
  ],
  "does not mix them for another library": [
    {
      "~standard":
        z.array(line.extend({ gift: z.boolean().optional() })).transform((all) =>
          all.toReversed()
        )["~standard"],
    },
    [{ units: 1, gift: true }, { units: 1 }],
    [{ units: 1 }, { units: 1, gift: true }],
  ],
  "keeps unnamed fields below a transform": [z.object({ line }).transform((all) => all), {
    line: sent,
  }, { line: read }],
  "keeps them below a preprocess": [z.preprocess((all) => all, z.array(line)), [sent, sent], [
    read,
    read,
  ]],
  "adds nothing to a fallback": [line.catch({ units: 0 }), { units: "x", note: "x" }, { units: 0 }],
};

for (const [claim, [schema, input, value]] of Object.entries(cases)) {
  Deno.test(`parseKeeping() ${claim}`, () => {
    assertEquals(parseKeeping(schema, input), { ok: true, value });
  });
}
