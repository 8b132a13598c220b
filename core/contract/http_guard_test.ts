import { assertEquals } from "@std/assert";
import { type AllowedCallers, validateCaller } from "./http_guard.ts";

const local = { hostname: "127.0.0.1", hosts: ["shop.example"], origins: ["https://app.example"] };
const open = { hostname: "0.0.0.0" };

/** Whether an ordinary port takes the request, and whether a gateway does. */
const verdicts = (headers: Record<string, string>, allowed: AllowedCallers = local) =>
  [false, true].map((onlyListed) => validateCaller(headers, allowed, { onlyListed }) === undefined);

Deno.test("validateCaller() refuses each Host that a foreign page can have", () => {
  for (const host of ["localhost:80", "127.0.0.2", "[::1]:80", "SHOP.example:443"]) {
    assertEquals(verdicts({ host }), [true, true], host);
  }
  for (const host of ["evil.example", "127.0.0.1.evil.example", "a.local.example", "a b", "a@b"]) {
    for (const port of [local, open]) assertEquals(verdicts({ host }, port), [false, false], host);
  }
});

Deno.test("validateCaller() lets scrapers call by an address, or by the name of a pod", () => {
  const names = ["box-1:9464", "shop-0.shop.prod.svc:9464", "shop-0.shop.prod.svc.cluster.local"];
  for (const host of [...names, "10.0.0.7:9464", "[fd00::7]:9464"]) {
    assertEquals(verdicts({ host }, open), [true, false], host);
  }
  for (const host of names) assertEquals(verdicts({ host }), [false, false], host);
});

Deno.test("validateCaller() takes listed pages, and a port's own ones", () => {
  const from = (headers: Record<string, string>) => verdicts({ host: "localhost:80", ...headers });
  assertEquals(from({ origin: "https://app.example" }), [true, true]);
  assertEquals(from({ origin: "http://localhost:80" }), [true, false]);
  for (const origin of ["http://localhost:81", "https://evil.example", "null"]) {
    assertEquals(from({ origin }), [false, false], origin);
  }
  const foreign = (dest: string) =>
    from({ "sec-fetch-site": "cross-site", "sec-fetch-dest": dest });
  assertEquals(foreign("document"), [true, false]);
  for (const dest of ["image", "iframe", "script"]) assertEquals(foreign(dest), [false, false]);
});
