import { assertEquals } from "@std/assert";
import { Disk, type Unsynced } from "./disk.ts";
import { type Call, errorNumbers, type Operation } from "./recording.ts";

const pageBytes = 4096;

function call(operation: Operation, path: string, more: Partial<Call> = {}): Call {
  return { operation, path, owner: 0, error: 0, offset: 0, bytes: new Uint8Array(), ...more };
}

const writePage = (number: number, value: number): Call =>
  call("write", "/a", { offset: number * pageBytes, bytes: new Uint8Array(pageBytes).fill(value) });

const sync = call("sync", "/a");

/** The first byte of each page of each file, after these calls on a durable file with one page. */
function pagesAfter(unsynced: Unsynced, ...calls: Call[]): Record<string, number[]> {
  const disk = new Disk();
  const before = [call("create", "/a"), writePage(0, 1), sync, call("sync", "")];
  for (const each of [...before, ...calls]) disk.apply(each);
  return Object.fromEntries(
    disk.image(unsynced, () => 0).entries().map((
      [path, bytes],
    ) => [path, [...bytes ?? []].filter((_, at) => at % pageBytes === 0)]),
  );
}

Deno.test("a cut loses the pages that no sync has written, or some of them", () => {
  const writes = [writePage(0, 2), writePage(1, 3)];
  assertEquals(pagesAfter("nothing", ...writes), { a: [1] });
  assertEquals(pagesAfter("half", ...writes), { a: [2, 3] });
  assertEquals(pagesAfter("nothing", ...writes, sync), { a: [2, 3] });
});

Deno.test("after a failed sync a page can be read, but only a new write makes it durable", () => {
  const failed = [writePage(0, 2), writePage(1, 3), { ...sync, error: errorNumbers.EIO }];
  assertEquals(pagesAfter("everything", ...failed, sync), { a: [2, 3] });
  assertEquals(pagesAfter("half", ...failed, sync), { a: [1, 0] });
  assertEquals(pagesAfter("nothing", ...failed, writePage(1, 3), sync), { a: [1, 3] });
});

Deno.test("a kill in place of a sync drops no page", () => {
  const killed = { ...sync, error: errorNumbers.kill };
  assertEquals(pagesAfter("nothing", writePage(0, 2), killed, sync), { a: [2] });
});

Deno.test("a rename or a truncation may reach the disk before its sync, or not", () => {
  const rename = call("rename", "/a", { bytes: new TextEncoder().encode("/b") });
  assertEquals(pagesAfter("nothing", rename), { a: [1] });
  assertEquals(pagesAfter("names", rename), { b: [1] });
  assertEquals(pagesAfter("nothing", rename, call("sync", "")), { b: [1] });
  assertEquals(pagesAfter("nothing", call("truncate", "/a")), { a: [1] });
  assertEquals(pagesAfter("names", call("truncate", "/a")), { a: [] });
});
