// A small service with lines that no request reaches, and a request that never changes anything.

import { Workspace } from "../e2e/shared/support.ts";

const agent = `import { defineAgent } from "ovid";
import { z } from "zod";
import { isFull } from "./rules.ts";

interface Unused {
  readonly compiledAway: true;
}
const counted = () => z.object({ count: z.int().min(1).max(3) });

export default defineAgent({
  type: "shelf",
  protocol: { put: counted().refine(({ count }) => count > 0), remove: counted(), get: z.object({}), done: z.object({}) },
  requests: { put: "done", remove: "done" },
  queries: { get: "done" },
  durable: z.object({ count: z.int().default(0) }),
  on: {
    put({ durable }, { count }, ctx) {
      if (isFull(durable.count)) return ctx.answer({ type: "done" });
      ctx.update({ count: durable.count + count });
      ctx.answer({ type: "done" });
    },
    remove({ durable }, _, ctx) {
      if (durable.count < 0) {
        ctx.update({ count: 0 });
        ctx.note("removed");
      }
      ctx.answer({ type: "done" });
    },
    get: (_state, _, ctx) => ctx.answer({ type: "done" }),
  },
});
`;

const rules = `export const limits = { countMax: 1e9 };
export function isFull(count: number): boolean {
  if (count > limits.countMax) return true;
  return false;
}
export const forInvariant = () => isFull(Infinity);
`;

const invariant = `import { defineInvariant } from "ovid/sim";
import { forInvariant } from "./rules.ts";

export default defineInvariant({ doc: "Nothing.", atEnd: () => void forInvariant() });
`;

/** What its runs never reach. */
export const unrunOfShelves = "rules.ts:3, shelf.ts:18, 24-25";

/** Makes the service store the text of its functions: by `queue.by`, by `index`, and in a record. */
export function withStoredCode(text: string): string {
  const parts = `type: "shelf",
  keyedBy: "count",
  index: (state: { count: number }) => ({
    // The compilers differ in comments and in layout.
    count: state.count > 1 ? state.count : 0,
  }),
  activities: {
    tell: { input: z.int(), output: z.null(), queue: { by: (count: number) => {
      // A comment.
      if (count > 1) return 'many' as string;
      return [count].map((each) => ({ each })).length;
    } } },
  },
  onResult: { tell() {} },`;
  return text.replace('type: "shelf",', parts)
    .replace("get: z.object({})", "get: counted()")
    .replace("ctx.update({ count: durable.count + count });", '$& ctx.run("tell", count);')
    .replace("durable.count + count", "$& + String(isFull).length");
}

/** A folder with the service, as `grid.json`. `edit` changes the text of each module. */
export function shelves(edit: (text: string) => string = (text) => text): Workspace {
  const workspace = new Workspace();
  const modules = { "shelf.ts": agent, "rules.ts": rules, "invariant.ts": invariant };
  for (const [name, text] of Object.entries(modules)) {
    Deno.writeTextFileSync(workspace.file(name), edit(text));
  }
  const grid = {
    agents: { shelves: { type: "./shelf.ts", box: "127.0.0.1:5000" } },
    simulation: { invariants: ["./invariant.ts"] },
  };
  Deno.writeTextFileSync(workspace.file("grid.json"), JSON.stringify(grid));
  return workspace;
}
