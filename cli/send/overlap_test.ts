import { assertEquals } from "@std/assert";
import { areApart, covers } from "./overlap.ts";

Deno.test("covers() and areApart() compare conditions with != and &=", () => {
  for (
    const [a, b, expected] of [
      ["s!=x", "s!=x s!=y", "covers"],
      ["s!=x", "s=y s=z", "covers"],
      ["s!=x", "s=x s=y", ""],
      ["s!=x", "s!=y", ""],
      ["s!=x", "t=y", ""],
      ["s!=x s!=y", "s=x s=y", "apart"],
      ["s!=x", "s&=x s&=y", "apart"],
      ["s&=x", "s&=x s&=y", "covers"],
      ["s&=x", "s&=y", ""],
      ["s=x s=y", "s&=x s&=z", "covers"],
      ["n>3", "n!=5", ""],
      ["n<3", "n!=5", ""],
    ]
  ) {
    const [one, other] = [a.split(" "), b.split(" ")];
    assertEquals(
      [covers(one, other), covers(other, one), areApart(one, other), areApart(other, one)],
      [expected === "covers", false, expected === "apart", expected === "apart"],
      `${a} and ${b}`,
    );
  }
});
