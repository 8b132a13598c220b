import { assertEquals } from "@std/assert";
import { unpack } from "./unpack.ts";

Deno.test("unpack() keeps the three latest versions, and all that run", async () => {
  const place = await Deno.makeTempDir({ prefix: "ovid-unpack-" });
  const versions = () => Array.from(Deno.readDirSync(place), ({ name }) => name).sort();
  const add = (version: number) => {
    const folder = `${place}/new.${version}`;
    Deno.mkdirSync(folder);
    for (const name of ["ovid", "unpack.js"]) Deno.writeTextFileSync(`${folder}/${name}`, "");
    unpack({ texts: { "main.js": "" }, binaries: {} }, folder, `${place}/v${version}`);
    Deno.utimeSync(`${place}/v${version}/in_use`, version, version);
  };
  try {
    // From before versions said whether they run.
    Deno.mkdirSync(`${place}/v0/lib`, { recursive: true });
    add(1);
    const running = Deno.openSync(`${place}/v1/in_use`);
    running.lockSync();
    for (const version of [2, 3, 4, 5]) add(version);
    assertEquals(versions(), ["v0", "v1", "v3", "v4", "v5"]);
    running.close();
    add(6);
    assertEquals(versions(), ["v0", "v4", "v5", "v6"]);
  } finally {
    await Deno.remove(place, { recursive: true });
  }
});
