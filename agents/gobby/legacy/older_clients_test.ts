import { assertEquals } from "@std/assert";
import { openSeat, outcomeOf, request, Setting } from "../../../tests/gobby/server_rig.ts";
import { clientVersion } from "../protocol.ts";

Deno.test("gobby_server tells its status with and without the store, unless the client has a version", () => {
  const setting = new Setting().serve().from("c1", openSeat).serve();
  const namesStore = (number: number, more: object) => {
    setting.sent();
    setting.from("c1", { ...request(number, { kind: "status" }), ...more }).serve();
    return setting.sent().map((sent) => "store" in Object(outcomeOf(sent)).result);
  };
  assertEquals(namesStore(1, {}), [true, false]);
  assertEquals(namesStore(2, { version: clientVersion }), [true]);
});
