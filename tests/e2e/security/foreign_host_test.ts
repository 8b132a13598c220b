// The ports of commands refuse a Host that a foreign web page has made to point at this machine.

import { assertEquals } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { freeBoxes, RealBoxes } from "../shared/real_boxes.ts";

/** The status of a GET with this Host, which `fetch` cannot set. */
async function statusOf({ hostname, port, pathname }: URL, host: string): Promise<number> {
  using connection = await Deno.connect({ hostname, port: Number(port) });
  await connection.write(
    new TextEncoder().encode(
      `GET ${pathname} HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`,
    ),
  );
  return Number((await new Response(connection.readable).text()).split(" ")[1]);
}

Deno.test("--metrics, ovid watch and ovid play answer 403 to a foreign Host", async () => {
  await using site = new RealBoxes({ boxes: 1 });
  const [box, metrics] = [...site.addresses, ...freeBoxes(1)];
  site.writeFile("grid.json", { idle: { type: "dummy", box } });
  await site.startBox(box, "--metrics", metrics).up();
  const [watch, play] = await Promise.all(
    [site.run("watch", site.grid), site.run("play", "vr")].map((running) =>
      eventually("an address", () => /^http\S+/m.exec(running.stdout)?.[0], 60_000)
    ),
  );
  // The page of `ovid play` takes seconds to build, so the test asks for a missing one.
  const usual = { [`http://${metrics}/metrics`]: 200, [watch]: 200, [`${play}missing`]: 404 };
  for (const [address, status] of Object.entries(usual)) {
    const url = new URL(address);
    const statuses = [await statusOf(url, "evil.example"), await statusOf(url, url.host)];
    assertEquals(statuses, [403, status], address);
  }
});
