// The package's command on Unix, with a stand-in for the launcher. The journey covers Windows.

import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { manifest, ROOT } from "../files.ts";

const text = Deno.readTextFileSync(join(ROOT, manifest.bin.ovid));

const starts = {
  "by npm's link": 'exec "$PWD/.bin/ovid"',
  "from the path": 'PATH="$PWD/.bin:$PATH"; exec ovid',
  "by its bare name": "cd .bin; exec sh ovid",
  "by pnpm's script": `exec ${/-S (.*)/.exec(text)?.[1]} "my ovid/${manifest.bin.ovid}"`,
};

for (const [how, line] of Object.entries(starts)) {
  Deno.test(`the package's command keeps its process and arguments when started ${how}`, () => {
    using modules = new Workspace();
    Deno.mkdirSync(modules.file("my ovid/entry/npm"), { recursive: true });
    Deno.mkdirSync(modules.file(".bin"));
    const launcher = 'printf "%s," $PPID "${env_-unset}" "$@"';
    Deno.writeTextFileSync(modules.file("my ovid/entry/ovid.bin"), launcher);
    Deno.writeTextFileSync(modules.file(`my ovid/${manifest.bin.ovid}`), text, { mode: 0o755 });
    Deno.symlinkSync(`../my ovid/${manifest.bin.ovid}`, modules.file(".bin/ovid"));
    const options = { args: ["-c", `${line} box 'a $b' ''`], cwd: modules.path };
    const { stdout } = new Deno.Command("/bin/sh", options).outputSync();
    assertEquals(new TextDecoder().decode(stdout), `${Deno.pid},unset,box,a $b,,`);
  });
}
