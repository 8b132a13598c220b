import { assertEquals, assertThrows } from "@std/assert";
import { boxA } from "../../tests/rigs/hosts.ts";
import { Unavailable } from "./box_link.ts";
import { Donors } from "./donors.ts";

/** The stores that are chosen of the replicas a, b and c. Each letter of `able` and `damaged` is a replica. */
function chosen(donors: Donors, { able = "abc", damaged = "" } = {}): string {
  const stores = [..."abc"].map((name) => (
    {
      name,
      agent: name,
      box: boxA,
      owner: "tabs",
      damage: damaged.includes(name) ? "a wrong bit" : undefined,
    }
  ));
  const groups = [{ name: "tabs", donors: [...able], stores }];
  return donors.choose({ grid: undefined, boxes: new Map(), stores: [], groups }).map(({ name }) =>
    name
  ).join("");
}

Deno.test("donors.choose() leaves a damaged donor at once, but only for an intact one", () => {
  const donors = new Donors(() => 0);
  const choices = ["", "a", "abc", "ab", ""].map((damaged) => chosen(donors, { damaged }));
  assertEquals(choices, ["a", "b", "b", "c", "c"]);
});

Deno.test("donors.choose() takes all readable stores for want of a donor, and tries the others again later", () => {
  let now = 0;
  const donors = new Donors(() => now);
  donors.markUnreadable({ name: "a" });
  assertThrows(() => chosen(donors, { able: "a" }), Unavailable);
  now += 5000;
  assertEquals(chosen(donors, { able: "a" }), "bc");
  now += 60_000;
  donors.confirm();
  assertEquals(chosen(donors, { able: "a" }), "a");
});

Deno.test("donors.choose() keeps its donor through a new leader and a short absence, but not a long one", () => {
  let now = 0;
  const donors = new Donors(() => now);
  assertEquals(chosen(donors), "a");
  assertThrows(() => chosen(donors, { able: "bc" }), Unavailable);
  assertEquals(chosen(donors, { able: "bca" }), "a");
  donors.confirm();
  now += 5000;
  assertThrows(() => chosen(donors, { able: "bc" }), Unavailable);
  now += 5000;
  assertEquals(chosen(donors, { able: "bc" }), "b");
});

Deno.test("donors.choose() takes all stores after three donors have failed, until the next cut", () => {
  let now = 0;
  const donors = new Donors(() => now);
  chosen(donors);
  const choices = ["b", "c", "a"].map((able) => {
    assertThrows(() => chosen(donors, { able }), Unavailable);
    now += 5000;
    return chosen(donors, { able });
  });
  assertEquals([...choices, chosen(donors)], ["b", "c", "abc", "abc"]);
  donors.confirm();
  assertEquals(chosen(donors), "a");
});
