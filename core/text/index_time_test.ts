import { assertEquals } from "@std/assert";
import { withDates } from "./index_time.ts";

Deno.test("withDates() needs both the name and the size of a time", () => {
  const at = Date.UTC(2027, 0, 5, 14, 30, 7, 60);
  for (const field of ["at", "startedAt", "paid_at", "deadlineMs"]) {
    assertEquals(withDates(field, [at, 0]), ["2027-01-05T14:30:07Z", 0]);
  }
  for (const field of ["barcode", "seat", "VAT"]) assertEquals(withDates(field, at), at);
  for (const other of [at / 1000, at * 1000, `${at}`]) assertEquals(withDates("at", other), other);
});
