import { assertRejects } from "@std/assert";
import { OvidError } from "../../core/error.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { requireWhole } from "./checksums.ts";
import { Unavailable } from "./box_link.ts";
import { copyGrid } from "./single.ts";

Deno.test("what an interrupted copyGrid() leaves is not taken for a backup", async () => {
  using workspace = new Workspace();
  await assertRejects(
    () => copyGrid({ addresses: new Map() }, workspace.path, { waitMs: 0 }),
    Unavailable,
  );
  await assertRejects(() => requireWhole(workspace.path), OvidError, "was interrupted");
});
