import { assertEquals } from "@std/assert";
import { Project } from "../tests/e2e/shared/packages_support.ts";
import { packageManagerIn } from "./package_manager.ts";

const allowing = (packageManager: unknown) => ({ devEngines: { packageManager } });
const workspaces = ["apps/*"];

Deno.test("packageManagerIn() finds the command that adds a package, at a root and in a member", () => {
  const cases = [
    [{}, {}, "npm install", "npm install"],
    [allowing({ name: "pnpm" }), {}, "pnpm add", "npm install"],
    [allowing({ name: "pnpm" }), { "package-lock.json": "" }, "pnpm add", "npm install"],
    [allowing([{ name: "npm" }, { name: "bun" }]), { "bun.lockb": "" }, "bun add", "npm install"],
    [{}, { "pnpm-workspace.yaml": "" }, "pnpm add -w", "pnpm add"],
    [{}, { "yarn.lock": "" }, "yarn add", "npm install"],
    [{ workspaces }, { "yarn.lock": "# yarn lockfile v1" }, "yarn add -W", "yarn add"],
    [{ workspaces, packageManager: "yarn@1.22.22" }, {}, "yarn add -W", "yarn add"],
    [{ workspaces, packageManager: "yarn@4.19.0" }, {}, "yarn add", "yarn add"],
    [{ workspaces, ...allowing({ name: "yarn", version: "^4" }) }, {}, "yarn add", "yarn add"],
    [{ workspaces }, { "yarn.lock": "\n__metadata:\n" }, "yarn add", "yarn add"],
    [{ workspaces }, { ".yarnrc.yml": "" }, "yarn add", "yarn add"],
  ] as const;
  for (const [manifest, files, atRoot, inMember] of cases) {
    using project = new Project()
      .write({ "package.json": manifest, "apps/api/package.json": {}, ...files });
    const found = ["src", "apps/api"].map((each) => packageManagerIn(project.file(each)).add);
    assertEquals(found, [atRoot, inMember], JSON.stringify([manifest, files]));
  }
});
