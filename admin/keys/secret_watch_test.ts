import { assert, assertEquals, assertMatch } from "@std/assert";
import { join } from "@std/path";
import { parseGrid } from "../../core/config/parse.ts";
import type { BoxId } from "../../core/id.ts";
import { boxA, boxB } from "../../tests/rigs/hosts.ts";
import { dataFolder } from "../folders.ts";
import { findSecret, followSecret } from "./secret.ts";
import { watchForSecret } from "./secret_watch.ts";

function twoBoxes(stack: DisposableStack) {
  const folder = Deno.makeTempDirSync({ prefix: "ovid-secret-" });
  stack.defer(() => Deno.removeSync(folder, { recursive: true }));
  const agents = { a: { type: "dummy", box: boxA }, b: { type: "dummy", box: boxB } };
  const { grid } = parseGrid(JSON.stringify(agents), join(folder, "grid.json"));
  assert(grid !== undefined);
  return {
    grid,
    /** Locks the journal of a box, as every release does. */
    open(box: BoxId) {
      const journal = join(dataFolder(grid.file, box), "journal");
      Deno.mkdirSync(journal, { recursive: true });
      stack.use(Deno.createSync(join(journal, "lock"))).lockSync(true);
    },
    watch: (box: BoxId, creates: boolean) =>
      stack.use(watchForSecret(grid, box, creates)).obstacle ?? "",
  };
}

Deno.test("only a box that is asked to creates the secret, and a running box takes it up", () => {
  using stack = new DisposableStack();
  const { grid, open, watch } = twoBoxes(stack);
  const first = followSecret(grid);
  open(boxA);
  assertMatch(watch(boxA, false), /no box has created/);
  assertEquals(first(), undefined);
  open(boxB);
  assertEquals(watch(boxB, true), "");
  assertEquals([first()?.length, first()], [64, findSecret(grid)]);
});

Deno.test("a rolling upgrade creates the secret only when no box of a release runs", () => {
  using stack = new DisposableStack();
  const { grid, open, watch } = twoBoxes(stack);
  grid.boxes.forEach(open);
  assertMatch(watch(boxA, true), /would not notice/);
  assertEquals(findSecret(grid), undefined);
  assertEquals([watch(boxB, true), findSecret(grid)?.length], ["", 64]);
});
