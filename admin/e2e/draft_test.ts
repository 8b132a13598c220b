// Drafts of real processes, which are killed while they write.

import { assert, assertEquals } from "@std/assert";
import { exists, namesIn } from "../../box/if_there.ts";
import { ovidCommand, projectPath, Workspace } from "../../tests/e2e/shared/support.ts";
import { freePorts } from "../../tests/ports.ts";
import { inDraft } from "../draft.ts";

/** Starts a process that has written a file into a draft, and waits. */
async function startWriter(place: object, env = {}) {
  const code = `import { inDraft } from ${JSON.stringify(import.meta.resolve("../draft.ts"))};
    await inDraft(${JSON.stringify(place)}, async (draft) => {
      Deno.writeTextFileSync(draft + "/data", "personal");
      console.log(draft + "/data");
      await Deno.stdin.read(new Uint8Array(1));
    });`;
  const args = ["eval", "--config", projectPath("deno.json"), code];
  const child = new Deno.Command(Deno.execPath(), { args, env, stdin: "piped", stdout: "piped" })
    .spawn();
  const reader = child.stdout.getReader();
  const file = new TextDecoder().decode((await reader.read()).value).trim();
  await reader.cancel();
  const kill = async () => {
    child.kill("SIGKILL");
    await child.status;
    await child.stdin.close();
  };
  return { file, kill };
}

Deno.test("inDraft() removes the draft of a killed process, and no other folder", async () => {
  using folder = new Workspace();
  Deno.mkdirSync(folder.file("monday-1a2b/draft"), { recursive: true });
  const next = () => inDraft({ dir: folder.path, prefix: "tuesday-" }, () => Promise.resolve());
  const writer = await startWriter({ dir: folder.path, prefix: "monday-" });
  await next();
  assert(exists(writer.file), "a draft stays while its process runs");
  await writer.kill();
  assert(exists(writer.file));
  await next();
  assertEquals(namesIn(folder.path), ["monday-1a2b"]);
});

Deno.test("inDraft() keeps another draft of its own process", async () => {
  using folder = new Workspace();
  const place = { dir: folder.path, prefix: "a-" };
  await inDraft(place, async (outer) => {
    await inDraft(place, () => Promise.resolve());
    assert(exists(outer));
  });
  assertEquals(namesIn(folder.path), []);
});

Deno.test("ovid compact removes the data that a killed command has left in any folder", async () => {
  using folder = new Workspace();
  using backups = new Workspace();
  const grid = folder.file("grid.json");
  Deno.writeTextFileSync(
    grid,
    JSON.stringify({ a: { type: "dummy", box: `127.0.0.1:${freePorts(1)[0]}` } }),
  );
  const env = { XDG_STATE_HOME: folder.file("state"), TMPDIR: folder.path };
  const writer = await startWriter({ dir: backups.path, prefix: "monday-", holdsData: true }, env);
  const { command, args } = ovidCommand(["compact", grid]);
  const compact = async () =>
    new TextDecoder().decode((await new Deno.Command(command, { args, env }).output()).stdout);
  await compact();
  assert(exists(writer.file), "a draft stays while its process runs");
  await writer.kill();
  const stdout = await compact();
  assert(stdout.includes("removed, since its command was killed"), stdout);
  assertEquals([namesIn(backups.path), namesIn(folder.file("state/ovid/drafts"))], [[], []]);
});
