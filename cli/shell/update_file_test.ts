import { assertEquals, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { updateFile } from "./files.ts";
import { slow } from "../../tests/rigs/slow.ts";

Deno.test("updateFile() keeps other processes out until the file has its new text", () => {
  const folder = Deno.makeTempDirSync({ prefix: "ovid_update_" });
  try {
    const path = join(folder, "table.csv");
    updateFile(path, (before) => {
      assertEquals(before, undefined);
      using rival = Deno.openSync(`${path}.new`, { write: true });
      assertEquals(rival.tryLockSync(true), false);
      return "a\n";
    });
    updateFile(path, (before) => `${before}b\n`);
    assertEquals(Deno.readTextFileSync(path), "a\nb\n");

    updateFile(path, () => undefined);
    assertThrows(() =>
      updateFile(path, () => {
        throw new Error("no");
      })
    );
    assertEquals(Deno.readTextFileSync(path), "a\nb\n");
    assertEquals([...Deno.readDirSync(folder)].map(({ name }) => name), ["table.csv"]);
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
});

Deno.test("updateFile() writes to what is not a file, and does not replace it", () => {
  const folder = Deno.makeTempDirSync({ prefix: "ovid_update_" });
  try {
    const [file, link] = [join(folder, "file"), join(folder, "link")];
    Deno.writeTextFileSync(file, "a");
    Deno.symlinkSync(file, link);
    updateFile(link, (before) => `${before}b`);
    assertEquals([Deno.lstatSync(link).isSymlink, Deno.readTextFileSync(file)], [true, "ab"]);
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
});

slow.test("updateFile() loses no change if several threads change a file at once", async () => {
  const folder = Deno.makeTempDirSync({ prefix: "ovid_update_" });
  const path = join(folder, "count");
  const code = `
    import { updateFile } from ${JSON.stringify(import.meta.resolve("./files.ts"))};
    self.onmessage = () => {
      for (let i = 0; i < 100; i++) updateFile(${
    JSON.stringify(path)
  }, (before = "0") => String(Number(before) + 1));
      self.postMessage("done");
    };
    self.postMessage("ready");`;
  const workers = Array.from(
    { length: 2 },
    () => new Worker(`data:text/javascript,${encodeURIComponent(code)}`, { type: "module" }),
  );
  const told = () =>
    Promise.all(workers.map((worker) =>
      new Promise<void>((resolve, reject) => {
        worker.onmessage = () => resolve();
        worker.onerror = reject;
      })
    ));
  try {
    await told();
    const done = told();
    for (const worker of workers) worker.postMessage("begin");
    await done;
    assertEquals(Deno.readTextFileSync(path), "200");
  } finally {
    for (const worker of workers) worker.terminate();
    Deno.removeSync(folder, { recursive: true });
  }
});
