import { assertRejects, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { readArchive } from "../data_archive.ts";
import { Site } from "./site.ts";

Deno.test("Site.start() throws the error of a box that cannot read its data", async () => {
  using site = new Site(readArchive("8cd9f530_service_one_snapshot"));
  const path = join(site.folder, "diary.ts");
  const code = Deno.readTextFileSync(path);
  Deno.writeTextFileSync(path, code.replace("version: number = 2", "version: number = 1"));
  await assertRejects(() => site.start(-1), Error, "version 2");
});

Deno.test("a site ends its open requests when a box fails, and keeps the error", async () => {
  using site = new Site(readArchive("8cd9f530_service_one_snapshot"));
  await using running = await site.start(-1);
  const client = running.clientOf("keyed");
  running.boxes[0].box.host.step = () => {
    throw new Error("a planted fault");
  };
  await assertRejects(() => client.ask({ type: "read", key: "a" }), Error, "client was closed");
  assertThrows(() => running.clientOf("keyed"), Error, "a planted fault");
});
