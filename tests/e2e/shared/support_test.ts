import { assertEquals, assertRejects } from "@std/assert";
import { Running } from "./support.ts";

const shell = (script: string) => new Running([], { command: "sh", line: ["-c", script] });

Deno.test("Running.up() fails with the exit code and the error of a program that has ended", async () => {
  await using box = shell("echo 'Cannot read grid' >&2; exit 3");
  await assertRejects(() => box.up(), Error, 'with 3 before "a box is up":\nCannot read grid');
});

Deno.test("Running.until() accepts the last output of a program that has ended", async () => {
  await using box = shell("echo port 7");
  await box.end();
  assertEquals(await box.until("its port", () => /port (\d)/.exec(box.stdout)?.[1]), "7");
});

Deno.test("Running.linksMade() counts each link that was established, lost or not", async () => {
  await using box = shell("printf 'info %s b\\n' 'linked to' 'lost the link to' 'linked to' >&2");
  assertEquals(box.linksMade(), 0);
  await box.end();
  assertEquals(box.linksMade(), 2);
});
