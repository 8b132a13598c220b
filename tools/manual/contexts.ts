// What the blocks of the manual leave out: the code around a fragment, and the files that a reader would have.

/** Stands for the block within its context. */
export const hole = "/* the block */";

/** The files of the project that stand for those which blocks import. */
export const readerFiles: Readonly<Record<string, string>> = {
  "./activities.ts": "examples/shop/activities.ts",
  "./agent.ts": "examples/service/agent.ts",
  "./counter.js": "tools/manual/counter.ts",
  "./members.ts": "examples/embedded/members.ts",
  "./order.ts": "tools/manual/order.ts",
  "./program.ts": "tools/manual/program.ts",
  "./refunds/ticket.ts": "examples/recipes/refunds/ticket.ts",
  "./stock.ts": "tools/manual/stock.ts",
  "./ticket.ts": "tools/manual/ticket.ts",
  "vitest": "tools/manual/program.ts",
};

/** For statements that use these exports of program.ts. */
const using = (names: string, around: string = hole): string =>
  `import { ${names} } from "./program.ts";\n${around}`;

/** For some keys of an agent's definition, beside `others`. */
const inAgent = (others = ""): string =>
  using(
    "defineAgent, input, output, z",
    `defineAgent({ type: "it", keyedBy: "key", protocol: {}, on: {}, ${others} ${hole} });`,
  );

/** For statements of a workflow that ships an order. */
const inShipping = using(
  "type FlowOf, z",
  `import { StepFailedError } from "ovid";
  const step = { input: z.string(), output: z.null() };
  const parts = { activities: { ship: step, refund: step, release: step, mail: step, sms: step } };
  function* run(flow: FlowOf<typeof parts>, order: string) { ${hole} }`,
);

const durable = (fields: string): string => `durable: z.object({ ${fields} }),`;

/** By page, and then by how a block begins. A block without a context must be a whole module. */
export const contexts: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "docs/reference/api/client.md": {
    "const": using("client, show"),
    "try": using("client, OperationError"),
  },
  "docs/gobby/client.md": { "": using("gobby") },
  "docs/gobby/design.md": { "": using("gobby") },
  "docs/gobby/jobs.md": {
    "import cron": using("gobby, job as sendReports"),
    "": using("job as sendNextReport"),
  },
  "docs/services/rows.md": {
    "rows": using("message", inAgent(durable(""))),
    "version": inAgent(durable("")),
    "": using("boxes as mine, channels, holdMs as lastRead"),
  },
  "docs/services/live.md": {
    "rows": using("message", inAgent(durable(""))),
    "const general": using("channels, listAgain"),
    "async function": using("text as gateway"),
    "for await": using("chats", `let draft = ""; ${hole}`),
  },
  "docs/reference/protocols/grid.md": { "": using("defineService") },
  "docs/services/activities.md": {
    "activities: {\n  charge": inAgent(durable("status: z.string().optional()")),

    "activities": inAgent(`${durable("")} onResult: { reindex() {}, render() {} },`),
    "async reply": using(
      "type Activities, type chat, complete",
      `export default { ${hole} } satisfies Activities<typeof chat>;`,
    ),
  },

  "docs/services/entities.md": { "await": using("carts as client") },
  "docs/services/lists.md": {
    "index: ({ email": inAgent(durable("email: z.string().optional()")),
    "index": inAgent(
      durable(
        "author: z.string(), tags: z.array(z.string()), at: z.int(), likes: z.int(), title: z.string(), body: z.string()",
      ),
    ),
    "const { entities, next } = yield*": using(
      "type FlowOf",
      `import type tickets from "./refunds/ticket.ts";
      function* run(flow: FlowOf<{ calls: { tickets: typeof tickets } }>, concert: string, after?: string) { ${hole} }`,
    ),
    "const": using("AgentClient, type article, boxes"),
    "": using("articles"),
  },
  "docs/services/web_server.md": {
    "const events": using("client, show, signal"),
  },
  "docs/services/workflows.md": {
    "await": using("expenses as client"),
    "const decision": using(
      "type FlowOf, z",
      `const parts = { signals: { decide: z.object({ revision: z.int() }) } };
      function* run(flow: FlowOf<typeof parts>, revision: number) { ${hole} }`,
    ),
    "try": inShipping,
    "": using(
      "type expense, type FlowOf",
      `function* run(flow: FlowOf<typeof expense>, cents: number) { ${hole} }`,
    ),
  },
  "docs/teaching/records.md": {
    "": inAgent(durable("items: z.array(z.string()).default([])")),
  },
  "docs/testing/unit_tests.md": {
    "await": using("bank, order, paid, simulate"),
  },
  "docs/changes/arrays_to_rows.md": { "": inAgent() },
  "docs/changes/schemas_and_code.md": { "": inAgent() },
};
