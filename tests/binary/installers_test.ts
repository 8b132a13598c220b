// The other ways to get the npm package: from a clone, from a git URL, and with other package managers.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { join, toFileUrl } from "@std/path";
import { cleanUpAfter } from "./cleanup.ts";
import { archiveIn, assertWorks, installFlags } from "./npm_support.ts";
import { tryTools } from "./other_tools.ts";
import {
  binary,
  fine,
  npmEnv as env,
  npmFolder as folder,
  projectPath,
  run,
  scratch,
  warm,
} from "./support.ts";

/** A git URL of the project's files as they are now, in one commit: the project's own history may be shallow or missing. */
async function commitProject(): Promise<string> {
  const repository = join(scratch, "repository");
  await fine("git", ["init", "--quiet", repository]);
  // npm clones it six times, and git would compress the files anew for each clone.
  await fine("git", ["-C", repository, "config", "core.compression", "0"]);
  await fine("git", ["-C", repository, "config", "pack.window", "0"]);
  const settings = ["user.name=test", "user.email=test@example.com", "commit.gpgsign=false"];
  const git = [
    `--git-dir=${join(repository, ".git")}`,
    `--work-tree=${projectPath()}`,
    ...settings.flatMap((setting) => ["-c", setting]),
  ];
  await fine("git", [...git, "add", "--all"], { cwd: projectPath() });
  await fine("git", [...git, "commit", "--quiet", "--no-verify", "--message", "Ovid"]);
  return `git+${toFileUrl(repository)}`;
}

/** The files of the package that is installed in a folder, each with a checksum, and its manifest without scripts. */
async function installed(project: string) {
  const cwd = join(project, "node_modules", "ovid");
  const find = [".", "-type", "f", "!", "-path", "./package.json", "-exec", "cksum", "{}", "+"];
  const { stdout } = await fine("find", find, { cwd });
  const { scripts: _, ...manifest } = JSON.parse(
    await Deno.readTextFile(join(cwd, "package.json")),
  );
  // The bundler names shared modules by a hash that includes the paths of their sources, and the others import them.
  const files = stdout.trim().split("\n").map((line) =>
    line.replace(/^.* (\.\/lib\/(?:node\/|commonjs\/)?\w+\.js)$/, "$1").replace(
      /chunk_\w+/,
      "chunk",
    )
  );
  return { files: files.sort(), manifest };
}

Deno.test({
  name: "the npm package is the same, however it is built and installed",
  async fn(test) {
    await Deno.mkdir(folder);
    // In a clone, a new service gets the archive of `deno task pack`.
    const packed = join(scratch, "packed");
    await fine(Deno.execPath(), ["task", "--quiet", "ovid", "new", "service", packed], {
      cwd: projectPath(),
    });
    const archive = archiveIn(packed);
    await fine("tar", ["-xzf", archive], { cwd: packed });
    const source = join(packed, "package");
    await fine("npm", ["install", ...installFlags, archive]);

    const fromArchive = await installed(folder);
    const url = await commitProject();

    await tryTools(test, archive);

    await test.step("the installed package and the executable give a service the same package", async () => {
      const list = async (project: string) =>
        (await fine("tar", ["-tzf", archiveIn(project)])).stdout
          .replaceAll(/(?<=[_-])[A-Z\d]{8}(?=\.js$)/gm, "").split("\n").sort();
      await fine(binary, ["new", "service", "carried"], { env: warm });
      assertEquals(await list(join(folder, "carried")), await list(packed));
      await fine("npx", ["ovid", "new", "service", "copied"]);
      assertEquals(await list(join(folder, "copied")), await list(packed));
    });

    const service = join(scratch, "from-git");

    await test.step("from a git URL, it has the same files, and does the same", async () => {
      const cwd = join(scratch, "git");
      await Deno.mkdir(cwd);
      // The manual's line, without which npm 12 refuses both commands.
      await Deno.writeTextFile(join(cwd, ".npmrc"), "allow-git=root\n");
      await fine("npm", ["install", ...installFlags, "--prefix", cwd, url], { cwd });
      await fine("npm", ["ci", ...installFlags], { cwd });
      assertEquals(await installed(cwd), fromArchive);
      await assertWorks(cwd);
      await fine("npx", ["ovid", "new", "service", service], { cwd });
      await fine("npm", ["install", ...installFlags], { cwd: service });
      await fine("npm", ["run", "check"], { cwd: service });
      // As after an install with --ignore-scripts.
      await Deno.remove(join(cwd, "node_modules", "ovid", "lib"), { recursive: true });
      const { code, stderr } = await run(join(cwd, "node_modules/.bin/ovid"), [], { cwd, env });
      assertEquals(code, 126);
      assertMatch(stderr, /^ovid: The package is not built: .*--ignore-scripts\n$/);
    });

    await test.step("a service that --add gives to a project passes the check that it prints", async () => {
      for (const tool of ["vitest", "jest"]) {
        // These projects use the packages of the one above them.
        const cwd = join(service, `with-${tool}`);
        const manifest = { type: "commonjs", dependencies: { ovid: "*", zod: "4", [tool]: "*" } };
        await Deno.mkdir(cwd);
        await Deno.writeTextFile(join(cwd, "package.json"), JSON.stringify(manifest));
        const add = ["new", "service", "orders", "--add"];
        const { stdout } = await fine(join(service, "node_modules/.bin/ovid"), add, { cwd });
        const [setScript = "", check = ""] = stdout.match(/npm (?:pkg|run) .*/g) ?? [];
        await fine("sh", ["-c", `${setScript} && ${check}`], { cwd });
        await Deno.remove(cwd, { recursive: true });
      }
    });

    await test.step("a global install from git, which npm would leave broken, says what to add", async () => {
      const args = ["install", "--global", "--prefix", join(scratch, "global"), url];
      const { code, stderr } = await run("npm", args, { cwd: folder, env });
      assert(code !== 0);
      assertStringIncludes(stderr, "add --install-links");
    });

    await test.step("the data and the keys of examples that were run are not packed", async () => {
      for (const made of ["examples/kvs/.ovid", "examples/machines/keys"]) {
        await Deno.mkdir(join(source, made), { recursive: true });
        await Deno.writeTextFile(join(source, made, "private"), "");
      }
      const { stdout } = await fine("npm", ["pack", "--dry-run", "--json", source]);
      assertStringIncludes(stdout, "examples/kvs/grid.json");
      assertEquals(stdout.match(/.*\/private".*/g), null);
    });

    await test.step("installed as a folder, which npm only links, the program says what to do", async () => {
      const { code, stderr } = await run(join(source, "entry", "ovid.bin"), ["help"], {
        cwd: folder,
        env,
      });
      assertEquals(code, 126);
      assertMatch(stderr, /is not an installed package; give npm its git URL or the \.tgz/);
    });
  },
});

cleanUpAfter("the installers");
