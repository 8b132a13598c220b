import { assertEquals } from "@std/assert";
import { fc } from "../../../tests/rigs/fast_check.ts";
import { finish } from "../../data/capture.ts";
import { crc32c, findFlippedBit, flipBit } from "../../data/crc.ts";

Deno.test("findFlippedBit() finds any single bit, and hardly ever one where several are wrong", () => {
  const bytes = fc.uint8Array({ minLength: 1, maxLength: 3000 });
  fc.assert(fc.property(bytes, fc.nat(), fc.nat(), (bytes, first, second) => {
    const checksum = crc32c(bytes);
    const bits = 8 * bytes.length;
    flipBit(bytes, first % bits);
    assertEquals(finish(findFlippedBit(bytes, crc32c(bytes) ^ checksum)), first % bits);
    flipBit(bytes, second % bits);
    const found = finish(findFlippedBit(bytes, crc32c(bytes) ^ checksum));
    assertEquals(found, undefined);
  }));
});
