import { assertEquals } from "@std/assert";
import { pick, randomInteger, seededRandom } from "../../../core/random.ts";
import { applyGobby } from "./machine.ts";
import { indexRecipeKeys } from "./recipe_keys.ts";
import { initialState } from "./state.ts";

Deno.test("ranges skip the keys of recipes from version 3 on, as a filtered list does", () => {
  const random = seededRandom(1n);
  const state = initialState();
  const model = new Set<string>();
  const folders = ["a/", "a/@semaphore/", "a/@@semaphore/", "a/b/@barrier/", "b/"];
  const isOfRecipe = (key: string) =>
    key.split("/").some((part) => part === "@semaphore" || part === "@barrier");
  const upgradedAt = 1000;
  for (let step = 0; step < 3000; step++) {
    if (step === upgradedAt) indexRecipeKeys(state);
    const key = `${pick(random, folders)}${randomInteger(random, 0, 300)}`;
    const prefix = pick(random, ["", ...folders]) ?? "";
    const range = { prefix };
    const limit = randomInteger(random, 1, 5);
    const skips = step >= upgradedAt && !isOfRecipe(prefix);
    const all = [...model].sort().filter((key) =>
      key.startsWith(prefix) && !(skips && isOfRecipe(key))
    );
    const later = all.filter((other) => other > key);
    assertEquals(applyGobby(state, { kind: "range", range, limit, after: key, keysOnly: true }), {
      kind: "keys",
      revision: state.revision,
      keys: later.slice(0, limit),
      count: all.length,
      more: later.length > limit,
    });
    if (random() < 0.9) {
      applyGobby(state, { kind: "put", key, value: "" });
      model.add(key);
    } else {
      applyGobby(state, { kind: "deleteRange", range, limit });
      for (const deleted of all.slice(0, limit)) model.delete(deleted);
    }
  }
});
