import { assert, assertEquals, assertMatch, assertNotEquals, assertThrows } from "@std/assert";
import { parseGrid } from "../../core/config/parse.ts";
import { Project } from "../../tests/e2e/shared/packages_support.ts";
import { buildContext } from "./build_context.ts";
import { dockerFiles, lockWarning, writeDockerFiles } from "./dockerfile.ts";
import { findImageProject, requireNoLeak, taggedImage } from "./project_image.ts";

const lock = (resolved: string) => ({
  "package-lock.json": { packages: { "node_modules/ovid": { version: "0.1.0", resolved } } },
});

Deno.test("writeDockerFiles() needs an Ovid that an image can install, and replaces nothing", () => {
  using project = new Project().write(lock("file:../ovid.tgz"));
  const grid = project.file("grids/a.json");
  assertThrows(() => writeDockerFiles(grid), Error, "copy its archive into the project");
  project.write(lock("file:ovid.tgz"));
  writeDockerFiles(grid);
  assertEquals(findImageProject(grid), { folder: project.path, place: "/app" });
  project.write({ "Dockerfile": "FROM ovid" });
  assertThrows(() => writeDockerFiles(grid), Error, "is there already");
  assertEquals(findImageProject(grid), undefined);
});

Deno.test("taggedImage() changes with the files of the image, and with no others", () => {
  using project = new Project().write({ ...lock("file:ovid.tgz"), "a.ts": "1" });
  writeDockerFiles(project.file("grid.json"));
  const needs = { modules: [project.file("a.ts")], secrets: [project.file(".env")] };
  const image = (name = "hub:5000/shop") =>
    taggedImage(name, { folder: project.path, place: "/app" }, needs);
  const first = image();
  assertMatch(first, /^hub:5000\/shop:\w{12}$/);
  assertEquals(image("shop:7"), "shop:7");
  project.write({
    "grid.json": {},
    ".env": "A=1",
    "prod.env": "A=1",
    ".envrc": "A=1",
    "a/.npmrc": "A=1",
    "a/.ovid/b": "1",
    "out": "# Made by `ovid export",
  });
  assertEquals(image(), first);
  project.write({ "mail/template.html": "Hello" });
  assertNotEquals(image(), first);
  project.write({ ".dockerignore": "*.ts" });
  assertThrows(image, Error, 'a.ts" would not be in the image');
  project.write({ ".dockerignore": "" });
  assertThrows(image, Error, '.env" would be in the image');
});

Deno.test("buildContext() follows the last rule that fits", () => {
  const rules = "*\n!/src/\nsrc/*.md\n!docs/a.md";
  const files = ["a", "src/a.ts", "src/a.md", "src/b/a.md", "docs/a.md", "docs/b.md"];
  using project = new Project().write(
    Object.fromEntries([...files, ".dockerignore"].map((file) => [file, rules])),
  );
  assertEquals(buildContext(project.path), ["docs/a.md", "src/a.ts", "src/b/a.md"]);
});

Deno.test("writeDockerFiles() moves a new service to the package manager of its lock file", () => {
  for (
    const [name, text, packageManager, command] of [
      ["pnpm-lock.yaml", "", "pnpm@10.1.0+sha512.ab", / pnpm@10.1.0 install/],
      ["bun.lock", "{}", "bun@1.3.0", / bun@1.3.0 install --production --frozen-lockfile/],
      ["yarn.lock", "# yarn lockfile v1", undefined, / yarn@1 install/],
      [
        "yarn.lock",
        "__metadata:",
        undefined,
        /@4 -c 'yarn install --immutable .* workspaces focus/,
      ],
    ] as const
  ) {
    using project = new Project().write({
      ...Object.fromEntries(dockerFiles("grid.json")),
      "package.json": { packageManager, dependencies: { ovid: "file:vendor/ovid.tgz" } },
    });
    assertMatch(`${lockWarning(project.path)}`, /run npm install/);
    project.write({ [name]: text });
    assertMatch(`${lockWarning(project.path)}`, /run ovid export dockerfile/);
    writeDockerFiles(project.file("grid.json"));
    assertMatch(Deno.readTextFileSync(project.file("Dockerfile")), command);
    assertEquals(lockWarning(project.path), undefined);
    assert(buildContext(project.path).includes(name));
  }
});

Deno.test("requireNoLeak() refuses an image with a token or a backup", () => {
  using project = new Project().write(Object.fromEntries(dockerFiles("grid.json")));
  const check = (name: string, manifest: string, token: unknown = "0123456789abcdef") => {
    const text = JSON.stringify({ web: { type: "gateway", box: "127.0.0.1:1", attrs: { token } } });
    const { grid } = parseGrid(text, project.file(name));
    assert(grid !== undefined);
    requireNoLeak(grid, { folder: project.path, place: "/app" }, [project.file(manifest)]);
  };
  check("grid.json", "shop.yaml");
  check("grid.json", "../shop.yaml");
  check("prod.json", "deploy/shop.yaml", { env: "TOKEN" });
  assertThrows(() => check("prod.json", "shop.yaml"), Error, `"prod.json" has the grid's token`);
  assertThrows(() => check("grid.json", "a/shop.yaml"), Error, `"a/shop.yaml" has the grid's`);
  project.write({ ".dockerignore": "grid.json", "monday/127.0.0.1_1/journal/journal-1": "data" });
  assertThrows(() => check("grid.json", "../shop.yaml"), Error, '"monday" is a backup');
});
