import { assertEquals } from "@std/assert";
import { agentId } from "../id.ts";
import { releaseType, reservationLimits, Reservations, reserveType } from "./reservations.ts";

function start() {
  const granted: string[] = [];
  const reservations = new Reservations((client) => granted.push(client));
  const hear = (client: string, fields: object = {}, agent = "texts") => {
    const message = { type: reserveType, asked: 1, length: 4 << 20, leftMs: 1000, ...fields };
    reservations.hear({ from: agentId(client), to: agentId(agent), message }, 0);
  };
  return { reservations, hear, granted: () => granted.splice(0).join("") };
}

Deno.test("Reservations grants room after a release, a departure or an expiry", () => {
  const { reservations, hear, granted } = start();
  for (const client of "abcdefg") hear(client);
  assertEquals(granted(), "ab");
  for (const client of "ca") hear(client, { type: releaseType });
  assertEquals(granted(), "d");
  reservations.leave(agentId("b"));
  reservations.grant(1);
  assertEquals(granted(), "e");
  reservations.grant(reservationLimits.holdMs);
  assertEquals(granted(), "f");
});

Deno.test("Reservations prefers the latest deadline, and keeps agents apart", () => {
  const { hear, granted } = start();
  for (const client of "abc") hear(client);
  hear("d", { leftMs: 2000 });
  hear("e", {}, "other");
  hear("a", { type: releaseType });
  assertEquals(granted(), "abed");
});

Deno.test("Reservations keeps a limited number, and none with a wrong length", () => {
  const { hear, granted } = start();
  hear("a", { length: -1 });
  assertEquals(granted(), "");
  for (let asked = 0; asked <= reservationLimits.count; asked++) hear("a", { asked, length: 0 });
  assertEquals(granted().length, reservationLimits.count);
});
