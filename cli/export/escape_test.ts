// Any text in a name or a path arrives as it is. Each reader here follows the rules of its system's
// documentation.

import { assert, assertEquals } from "@std/assert";
import { parse } from "@std/yaml";
import type { StatefulSet } from "kubernetes-types/apps";
import type { ConfigMap } from "kubernetes-types/core";
import { fileNameOf } from "../../admin/folders.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { fc } from "../../tests/rigs/fast_check.ts";
import { composeFile } from "./compose.ts";
import type { ExportedGrid } from "./deployment.ts";
import { kubernetesManifest, kubernetesScript } from "./kubernetes/manifest.ts";
import { gridFileIn, systemdUnit } from "./systemd.ts";
import { assignVolumes, type System } from "./volumes.ts";
import { slow } from "../../tests/rigs/slow.ts";

const signs = [
  ...["\n", "\r", "\u0085", "\u2028", "\u2029", "\ufffe", "\x1b", "\t", " ", "é", "😀", "a"],
  ...["$", "$(POD)", "${POD}", "`", "%", "%I", "\\", '"', "'", ";", "#", ": ", "---", "- "],
];
const text = fc.string({ unit: fc.constantFrom(...signs), minLength: 1, maxLength: 6 });
const box = "[::1]:5000";

function deploymentOf(system: System, name: string, plugin = ""): ExportedGrid {
  const security = { ca: "k/ca.crt", cert: "k/{name}.crt", key: "k/{name}.key" };
  const json = JSON.stringify({ agents: { a: { type: "chat", box } }, security });
  const file = `/srv/${name}`;
  const { grid } = parseGrid(json, file);
  assert(grid !== undefined);
  return {
    name: "shop",
    grid: { ...grid, file, security: { ...security, key: `k/${name}{name}.key` } },
    files: new Map([[file, json], [`${file}.ts`, plugin]]),
    volumes: assignVolumes(system, grid.boxes, new Map()),
    ...{ terminals: [], image: name, isInsecure: false, needsInit: true },
  };
}

/** The comments at the top, by the line ends of YAML 1.1, which Docker and Kubernetes read. */
function commentCount(file: string): number {
  assert(!/(?!\n)[\p{Cc}\u2028\u2029\ufffe]/u.test(file), file);
  return file.split("\n").findIndex((line) => !line.startsWith("#"));
}

Deno.test("systemdUnit() passes any path as one word, without a new line, variable or specifier", () => {
  const linesOf = (name: string) => systemdUnit(deploymentOf("compose", name)).split(/\r|\n/);
  fc.assert(fc.property(text, (name) => {
    const lines = linesOf(name);
    assertEquals(lines.length, linesOf("a").length);
    const start = lines.find((line) => line.startsWith("ExecStart=")) ?? "";
    const [, word = ""] = /"box" "((?:[^"\\]|\\.)*)" %I$/.exec(start) ?? [];
    const encoded = word.replaceAll(
      /\\x(..)|\\(.)|([%$])(\3?)/g,
      (_, hex, escaped, sign, twin) => {
        assert(sign === undefined || twin === sign, word);
        return `%${hex ?? (escaped ?? sign).charCodeAt(0).toString(16)}`;
      },
    );
    assertEquals(decodeURIComponent(encoded), `/srv/${name}`);
    assertEquals(gridFileIn(lines.join("\n")), `/srv/${name}`);
  }));
});

slow.test("composeFile() passes any name as it is, without a new line or variable", () => {
  const fileOf = (name: string) => composeFile(deploymentOf("compose", name), `x${name}`);
  fc.assert(fc.property(text, (name) => {
    const file = fileOf(name);
    assertEquals(commentCount(file), commentCount(fileOf("a")));
    const json = JSON.stringify(parse(file)).replaceAll(/\$(\$?)/g, (_, twin) => {
      assertEquals(twin, "$");
      return "$";
    });
    const { image, command, volumes } = JSON.parse(json).services["box-5000"];
    assertEquals([image, command[1], volumes[0].source], [name, `/grid/${name}`, `./x${name}`]);
  }));
});

slow.test("kubernetesManifest() passes any name through Kubernetes and the shell as it is", () => {
  const plain = commentCount(kubernetesManifest(deploymentOf("kubernetes", "a")));
  fc.assert(
    fc.property(text, text, (name, plugin) => {
      const file = kubernetesManifest(deploymentOf("kubernetes", name, plugin));
      assertEquals(commentCount(file), plain);
      const objects = file.split("\n---\n").map((object) => parse(object)) as [
        ConfigMap,
        unknown,
        unknown,
        StatefulSet,
        unknown,
      ];
      const [{ data = {} }, , , set] = objects;
      assertEquals([objects.length, Object.values(data)], [6, [plugin]]);
      assert(Object.keys(data).every((key) => /^\w[\w.-]*$/.test(key)));
      const [container] = set.spec?.template.spec?.containers ?? [];
      assertEquals(container?.image, name);
      const script = (container?.command?.[2] ?? "")
        .replaceAll(/\$\$|\$\(POD\)/g, (found) => found === "$$" ? "$" : "a-0")
        .replace("\nexec ovid ", "\nprintf '%s\\0' ");
      const { stdout } = new Deno.Command("sh", { args: ["-c", script], env: { POD: "a-0" } })
        .outputSync();
      const passed = new TextDecoder().decode(stdout).split("\0");
      assertEquals(passed.slice(1, 3), [`/grid/${name}`, box]);
    }),
    { numRuns: 50 },
  );
});

slow.test("kubernetesScript() passes any name to its commands as it is", () => {
  // Each program prints its arguments where a pipe does not take them.
  const programs = `exec 3>&1; say() { printf '%s\\0' "$@" >&3; }
    docker() { say "$@"; }; kubectl() { say "$@"; }\n`;
  fc.assert(
    fc.property(text, (name) => {
      const project = { folder: "/srv", place: `/app${name}` };
      const deployment = { ...deploymentOf("kubernetes", name), project };
      const script = programs + kubernetesScript(deployment).replaceAll("exec kubectl", "kubectl");
      const run = (...args: string[]) => {
        const shell = new Deno.Command("sh", { args: ["-c", script, "steps", ...args] });
        const { code, stdout, stderr } = shell.outputSync();
        assertEquals([code, stderr.length], [0, 0], script);
        return new TextDecoder().decode(stdout).split("\0");
      };
      assertEquals(run("build"), ["build", "--push", "-t", name, "/srv", ""]);
      const keys = run("secrets").filter((word) => word.startsWith("--from-file=0.key="));
      assertEquals(keys, [`--from-file=0.key=/srv/k/${name}${fileNameOf(box)}.key`]);
      const init = run("init");
      assertEquals(init[init.indexOf("ovid") + 2], `/app${name}/${name}`);
      const [, , , , , , command, file, , last] = run("ovid", "work", name);
      assertEquals([command, file, last], ["work", `/app${name}/${name}`, name]);
    }),
    { numRuns: 30 },
  );
});
