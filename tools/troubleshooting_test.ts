import { assert, assertEquals } from "@std/assert";
import { join } from "@std/path";
import { projectFiles, ROOT } from "./files.ts";
import { slow } from "../tests/rigs/slow.ts";

slow.test("docs/reference/errors.md quotes messages that the program still has", async () => {
  const page = await Deno.readTextFile(join(ROOT, "docs/reference/errors.md"));
  const messages = Array.from(page.matchAll(/^\| `([^`]+)`/gm), ([, message = ""]) => message);
  assert(messages.length > 20);
  const sources = (await projectFiles(ROOT)).filter((path) =>
    /^(admin|agents|box|cli|client|core|sim|transport|web)\/.*(?<!_test)\.ts$/.test(path)
  );
  const code = (await Promise.all(sources.map((path) => Deno.readTextFile(join(ROOT, path)))))
    .join("\n");
  // "..." stands for text that varies, and so does a flag, which only cli/ knows.
  const isThere = (message: string) =>
    message.split(/\.\.\.|--\w+/).every((part) =>
      code.includes(part.replace(/^[\s,:]+|[\s,:]+$/g, ""))
    );
  assertEquals(messages.filter((message) => !isThere(message)), []);
});
