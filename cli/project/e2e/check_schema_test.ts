// The schemas that grids have with their own plugins. Loading the plugins of all examples takes
// many seconds.

import { assert } from "@std/assert";
import { relative } from "@std/path";
import {
  conformance,
  examples,
  root,
  schemaOf,
  validatorOf,
} from "../../../tests/rigs/grid_schema.ts";

Deno.test("every grid of the examples and of the conformance tests is valid by its own schema", async () => {
  for (const file of [...examples, ...conformance]) {
    const grid = JSON.parse(await Deno.readTextFile(file));
    const { valid, errors } = validatorOf(await schemaOf(file)).validate(grid);
    assert(valid, `${relative(root, file)}: ${JSON.stringify(errors)}`);
  }
});
