// Runs the README of examples/growing: a shell gets its blocks, and must print what the page shows. Only the ports differ.

import { assertGreater } from "@std/assert";
import { linuxTest } from "../../rigs/linux.ts";
import { followPage } from "../shared/page_shell.ts";
import { freePorts, projectPath, Workspace } from "../shared/support.ts";

linuxTest(
  "examples/growing: a counter grows, loses a box and shrinks while it counts",
  async () => {
    using workspace = new Workspace();
    // In their order, in which the program lists boxes.
    const ports = freePorts(5).map(String).sort();
    const read = (...path: string[]) =>
      Deno.readTextFileSync(projectPath(...path))
        .replaceAll(/(?<=127\.0\.0\.1:)512(\d)/g, (_, number) => ports[number - 1] ?? "");
    Deno.mkdirSync(workspace.file("examples/growing"), { recursive: true });
    for (const { name, isFile } of Deno.readDirSync(projectPath("examples", "growing"))) {
      const path = `examples/growing/${name}`;
      if (isFile) Deno.writeTextFileSync(workspace.file(path), read(path));
    }
    const printed = await followPage(read("examples/growing/README.md"), workspace.path);
    assertGreater(Number(/0 wrong of (\d+)/.exec(printed)?.[1]), 1);
  },
);
