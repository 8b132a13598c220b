// What `ovid export` writes, judged by the programs that read it.

import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { findProgram } from "../../../tests/rigs/programs.ts";
import { deployment } from "../../../tests/rigs/deployment.ts";
import { composeFile } from "../compose.ts";
import { backupUnit, systemdUnit } from "../systemd.ts";

/**
 * A test that is skipped without `program`, which must have nothing to say about a file with this
 * text.
 */
function testWith(program: string | undefined, claim: string, args: string[], text: string): void {
  const name = `${claim}${program === undefined ? " (skipped: it is not installed)" : ""}`;
  Deno.test({
    name,
    ignore: program === undefined,
    async fn() {
      const folder = await Deno.makeTempDir({ prefix: "ovid-test-" });
      const file = join(folder, "a@b.service");
      await Deno.writeTextFile(file, text);
      const all = args.map((word) => word.replace("FILE", file));
      const { code, stderr } = await new Deno.Command(program ?? "", { args: all }).output();
      assertEquals([code, new TextDecoder().decode(stderr)], [0, ""]);
      await Deno.remove(folder, { recursive: true });
    },
  });
}

const backup = { folder: "/mnt/100% $safe", flags: ["--every=10s"] };

testWith(
  findProgram("systemd-analyze"),
  "backupUnit() is a unit that systemd-analyze takes",
  ["verify", "FILE"],
  backupUnit(deployment, backup),
);

testWith(
  findProgram("systemd-analyze"),
  "systemdUnit() is a unit that systemd-analyze takes",
  ["verify", "FILE"],
  systemdUnit(deployment),
);

testWith(
  findProgram("docker-compose", "/usr/libexec/docker/cli-plugins", "/usr/lib/docker/cli-plugins"),
  "composeFile() is a file that Docker Compose takes",
  ["--file", "FILE", "config", "--quiet"],
  composeFile({ ...deployment, backup }, "./x"),
);
