import { assertRejects } from "@std/assert";
import { Workspace } from "../../e2e/shared/support.ts";
import { searchSize } from "../../rigs/search_size.ts";
import { testSeed } from "../../rigs/seed.ts";
import { checkFragileUsers } from "./checks.ts";
import { allOperations, runSequence } from "./sequence.ts";
import type { Operation } from "./world.ts";

const steps = 30;
const points = 20;

for (let seed = testSeed; seed < testSeed + searchSize(1, 3); seed++) {
  Deno.test(`a service agrees with its model: deno task operations --seed ${seed} --points ${points}`, async () => {
    const folder = Deno.makeTempDirSync({ prefix: "ovid-operations-" });
    await runSequence(folder, {
      seed,
      steps,
      points,
      operations: allOperations,
      print: console.log,
    });
  });
}

const credit = { type: "credit", account: "cold0", mark: "opened", ballast: "" } as const;

const canaries: Record<string, Operation & { readonly says: string }> = {
  "a lost entity": {
    run: ({ load }) => Promise.resolve(load.model.apply({ ...credit, account: "lost" })),
    says: "Acknowledged, but lost (1): accounts lost opened",
  },
  "a repeated effect": {
    run: ({ load }) => load.send(credit, "canary"),
    says: "done twice (1): accounts cold0 opened",
  },
  "a lost row": {
    run: ({ load }) => load.client("accounts").ask({ type: "loseRow", account: "cold0" }),
    says: "the rows of accounts cold0",
  },
  "a unique value that has become free": {
    async run(world) {
      await world.load.stop();
      await world.load.send({ type: "remove", user: "fragile1" }, "canary");
      await checkFragileUsers(world);
    },
    says: 'the email fragile1, and got "done"',
  },
  "failing entities that are not shown": {
    run: (world) => world.load.stop().then(() => checkFragileUsers(world)),
    says: "Missing in ovid entities --failing (3)",
  },
};

for (const [what, canary] of Object.entries(canaries)) {
  Deno.test(`canary: a sequence of operations finds ${what}`, async () => {
    using workspace = new Workspace();
    const options = {
      seed: 1,
      steps: 1,
      points: 0,
      layout: "one",
      operations: { canary },
      print() {},
    } as const;
    await assertRejects(() => runSequence(workspace.file("run"), options), Error, canary.says);
  });
}
