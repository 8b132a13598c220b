import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { defineWorkflow } from "../workflow/define.ts";
import { defineAgent } from "./define.ts";

const durable = z.object({ at: z.int().default(0), tags: z.array(z.string()).default([]) });
const parts = { type: "post", keyedBy: "key", protocol: {}, durable, on: {} } as const;

type Post = z.infer<typeof durable>;

const define = (options: object) => defineAgent({ ...parts, ...options });

Deno.test("sortable and unique must name fields of the index", () => {
  defineAgent({ ...parts, sortable: ["at"], unique: ["tags"], index: (post) => post });
  const within = defineAgent({ ...parts, index: (post) => post, sortable: [["tags", "at"]] });
  within["~lists"]?.sortable satisfies "at" | undefined;
  // @ts-expect-error: The last field is the order.
  defineAgent({ ...parts, index: (post) => post, sortable: [["at", "tags"]] });
  // @ts-expect-error: There is no such field.
  defineAgent({ ...parts, index: (post) => post, sortable: [["tag", "at"]] });
  // @ts-expect-error: An array has no order.
  defineAgent({ ...parts, index: (post) => post, sortable: ["tags"] });
  // @ts-expect-error: There is no such field.
  assertThrows(() => defineAgent({ ...parts, index: ({ at }) => ({ at }), sortable: ["ta"] }));
  // @ts-expect-error: There is no such field.
  assertThrows(() => defineAgent({ ...parts, index: ({ at }) => ({ at }), unique: ["ta"] }));
});

Deno.test("defineAgent() says what is wrong with sortable and unique", () => {
  const index = ({ at }: Post) => ({ time: at });
  const mistakes = {
    "sortable needs index and keyedBy": { sortable: ["time"] },
    "unique is not an array of field names": { index, unique: "time" },
    "sortable has 5 fields, expected at most 4": { index, sortable: [..."abcde"] },
    'the entry ["time"] of sortable must have 2 to 4 fields': { index, sortable: [["time"]] },
    'of sortable names "time" twice': { index, sortable: [["time", "time"]] },
    '"day", which index does not return': { index, sortable: [["day", "time"]] },
    "unique is not an array of field names, such": { index, unique: [["day", "time"]] },
    'unique names "time" twice': { index, unique: ["time", "time"] },
    '"at", which index does not return, expected one of time': { index, sortable: ["at"] },
    '"at", which index does not return, expected one of day': {
      index: ({ at }: Post) => ({ day: `day ${at / 86_400_000}` }),
      sortable: ["at"],
    },
  };
  for (const [why, options] of Object.entries(mistakes)) {
    assertThrows(() => define(options), TypeError, why);
  }
});

Deno.test("defineAgent() accepts a field that the source of index may hide", () => {
  const name = "at";
  const indexes: ((post: Post) => object)[] = [
    (post) => ({ kind: 1, ...post }),
    () => ({ [name]: 1 }),
    ({ at }) => at > 0 ? { at } : { kind: 1 },
    ({ at, tags }) => ({ kind: /[("]/.test(tags.join()), at }),
    (post) => {
      if (post.tags.length > 0) return post;
      return { kind: 1 };
    },
  ];
  for (const index of indexes) assertEquals(define({ index, unique: ["at"] }).unique, ["at"]);
});

Deno.test("search gets the state, returns text, and shows in the type", () => {
  const searched = defineAgent({ ...parts, search: ({ tags }) => [...tags, null] });
  searched["~lists"]?.search satisfies true | undefined;
  const both = defineAgent({
    ...parts,
    search: ({ tags }) => tags,
    index: ({ at }) => ({ at }),
    sortable: ["at"],
  });
  both["~lists"]?.search satisfies true | undefined;
  const indexed = defineAgent({ ...parts, index: ({ at }) => ({ at }) });
  indexed["~lists"]?.search satisfies false | undefined;
  // @ts-expect-error: A number is no text.
  defineAgent({ ...parts, search: ({ at }) => at });
  // @ts-expect-error: The state has no such field.
  defineAgent({ ...parts, search: ({ title }) => title });
  assertEquals([searched, both].map((each) => each.index?.({ at: 1 })), [{}, { at: 1 }]);
});

Deno.test("search is a function, of an agent with keyedBy that is no workflow", () => {
  const search = () => "";
  assertThrows(() => define({ search: ["tags"] }), TypeError, "search is not a function");
  assertThrows(() => define({ search, keyedBy: undefined }), TypeError, "search needs keyedBy");
  assertThrows(() => define({ search, sortable: ["at"] }), TypeError, "sortable needs index");
  assertThrows(
    () =>
      defineWorkflow({
        type: "job",
        input: z.null(),
        output: z.null(),
        // @ts-expect-error: A workflow has no such option.
        search,
        *run(flow) {
          yield* flow.sleep(1);
          return null;
        },
      }),
    TypeError,
    'unknown option "search"',
  );
});
