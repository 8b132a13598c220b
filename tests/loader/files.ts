// Writes a drawn project as files. Each module reports when it runs, and what it sees of its imports:
// once while it runs, and once at the end, after it has changed their variables.

import { posix } from "node:path";
import { type DrawnModule, type DrawnProject, type Edge, isInstalled } from "./draw.ts";

export interface ProjectFiles {
  readonly files: Record<string, unknown>;
  /** The target of each symbolic link. */
  readonly links: Record<string, string>;
}

/** Begins the reports of installed packages, which do not run again in a reload. */
export const packageMark = "package";

/** The first import of a run. */
export const recorder = "globalThis.reports = {}; globalThis.later = {}; export {};";

/** The source of a function that runs the later steps of a project, and gives all of its reports. */
export const finisher = `async (name) => {
  for (let at = 0; at < globalThis.later[name].length; at++) await globalThis.later[name][at]();
  return globalThis.reports[name];
}`;

function folderOf({ name, home }: DrawnModule): string {
  return {
    own: "src",
    aliased: "lib",
    linked: `packages/${name}`,
    installed: `node_modules/${name}`,
    pnpm: `node_modules/.pnpm/${name}@1/node_modules/${name}`,
  }[home];
}

const pathOf = (module: DrawnModule): string =>
  `${folderOf(module)}/${module.name}.${module.extension}`;

function specifierOf(from: DrawnModule, { to, how, spelling }: Edge): string {
  if (to.home !== "own" && to.home !== "aliased") return to.name;
  const relative = (path: string) => `./${posix.relative(folderOf(from), path)}`;
  const file = `${to.name}.${to.extension}`;
  const folders = [relative(folderOf(to))];
  if (to.home === "aliased") folders.push(relative("deep/shortcut"));
  if (to.home === "aliased" && from.home === "own" && how !== "computed") folders.push("@lib");
  const names = [file];
  // tsx gives the rules of TypeScript only to files in that language.
  if (/ts/.test(from.extension) && /^tsx?$/.test(to.extension) && how !== "computed") {
    names.push(to.name, `${to.name}.js`);
  }
  const folder = folders[spelling % folders.length].replace(/\/$/, "").replace("./..", "..");
  return `${folder}/${names[Math.floor(spelling / 6) % names.length]}`;
}

/** The statement of an edge, and the expression for the module's exports. */
function partsOf(
  from: DrawnModule,
  edge: Edge,
  id: string,
): { head?: string; body?: string; all?: string } {
  const { to: { name }, how } = edge;
  const specifier = specifierOf(from, edge);
  const quoted = JSON.stringify(specifier);
  const slash = specifier.lastIndexOf("/") + 1;
  const computed = `"${specifier.slice(0, slash)}" + String("${specifier.slice(slash)}")`;
  const names =
    `${name}_word as ${id}_word, ${name}_count as ${id}_count, ${name}_add as ${id}_add`;
  const fields = ["word", "count", "add"].map((each) =>
    `get ${name}_${each}() { return ${id}_${each}; }`
  );
  return {
    named: { head: `import { ${names} } from ${quoted};`, all: `({ ${fields} })` },
    default: { head: `import ${id} from ${quoted};`, all: id },
    namespace: { head: `import * as ${id} from ${quoted};`, all: id },
    bare: { head: `import ${quoted};` },
    reexport: { head: `export { ${name}_word as ${from.name}_passed_${name} } from ${quoted};` },
    star: { head: `export * from ${quoted};` },
    require: { body: `const ${id} = require(${quoted});`, all: id },
    computed: { body: `const ${id} = require(${computed});`, all: id },
    lazy: { all: `require(${quoted})` },
    dynamic: { all: `(await import(${quoted}))` },
  }[how];
}

function codeOf(module: DrawnModule, project: string, isModule: boolean): string {
  const { name, style, edges, hasDefault } = module;
  const isPackage = isInstalled(module);
  const report = (text: string) =>
    `(globalThis.reports.${project} ??= []).push(\`${
      isPackage ? `${packageMark} ` : ""
    }${name} ${text}\`);`;
  const [heads, bodies, later] = [[], [], []] as string[][];
  for (const [at, edge] of edges.entries()) {
    const { to, how } = edge;
    const { head, body, all } = partsOf(module, edge, `e${at}`);
    if (head) heads.push(head);
    if (body) bodies.push(body);
    if (all === undefined) continue;
    // In a circle, a variable that is not set yet throws in an ES module, and is undefined in CommonJS.
    const word = `(() => { try { return ${all}.${to.name}_word; } catch {} })()`;
    if (head || body) bodies.push(report(`sees \${${word}}`));
    const passed = to.edges.flatMap((each) =>
      how === "named" || how === "default" ? [] : {
        reexport: `${to.name}_passed_${each.to.name}`,
        star: `${each.to.name}_word`,
      }[each.how] ?? []
    );
    // An installed package keeps its variables in a reload. With `"type": "module"`, tsx copies a name from CommonJS.
    const isLive = !isInstalled(to) &&
      (!to.style || !isModule || !["named", "namespace", "dynamic"].includes(how));
    const count = isLive ? ` \${all.${to.name}_add()} \${all.${to.name}_count}` : "";
    const shown = [`${to.name}_word`, ...passed].map((each) => `\${all.${each}}`).join(" ");
    later.push(`{ const all = ${all}; ${report(`has ${shown}${count}`)} }`);
  }
  const steps = `(globalThis.later.${project} ??= []).push(async () => { ${later.join("\n")} });`;
  const [word, count, add] = ["word", "count", "add"].map((each) => `${name}_${each}`);
  const fields = `${word}: "${name}", ${count}: 0, ${add}: () => ++module.exports.${count}`;
  const properties = `exports.${word} = "${name}"; exports.${count} = 0;
exports.${add} = () => ++exports.${count};`;
  const exports = {
    properties,
    compiled: `Object.defineProperty(exports, "__esModule", { value: true }); ${properties}`,
    object: `module.exports = { ${fields} };`,
    assigned: `Object.assign(module.exports, { ${fields} });`,
  }[style] ?? `export const ${word} = "${name}"; export let ${count} = 0;
export function ${add}() { return ++${count}; }
${hasDefault ? `export default { ${word}, ${add}, get ${count}() { return ${count}; } };` : ""}`;
  // The exports come before the imports of one module in two, so that circles see both states.
  const [first, last] = Number(name.slice(1)) % 2 === 0 ? [exports, ""] : ["", exports];
  return [
    ...heads,
    report("begins"),
    first,
    ...bodies,
    last,
    report("ends"),
    isPackage ? "" : steps,
  ]
    .join("\n");
}

function configOf({ config }: DrawnProject): ProjectFiles {
  const base = (root: string) => ({ compilerOptions: { paths: { "@lib/*": [`${root}/lib/*`] } } });
  const home = "node_modules/config";
  const layouts = {
    own: { "tsconfig.json": base(".") },
    path: { "tsconfig.json": { extends: "./config/base" }, "config/base.json": base("..") },
    list: {
      "tsconfig.json": { extends: ["./wrong.json", "./base.json"] },
      "wrong.json": base("./nowhere"),
      "base.json": base("."),
    },
    package: { "tsconfig.json": { extends: "config" }, [`${home}/tsconfig.json`]: base("../..") },
    linked: {
      "tsconfig.json": { extends: "config/base.json" },
      "packages/tools/config/base.json": base("../../.."),
    },
    exports: {
      "tsconfig.json": { extends: "config/app" },
      [`${home}/package.json`]: { exports: { "./*": { require: "./configs/*.json" } } },
      [`${home}/configs/app.json`]: base("../../.."),
    },
    field: {
      "tsconfig.json": { extends: "config" },
      [`${home}/package.json`]: { tsconfig: "./base.json" },
      [`${home}/base.json`]: base("../.."),
    },
  };
  return {
    files: layouts[config],
    links: config === "linked" ? { [home]: "../packages/tools/config" } : {},
  };
}

/** The entry is `src/m0.ts`. `name` tells the project's reports from those of others in one process. */
export function filesOf(project: DrawnProject, name: string): ProjectFiles {
  const { files, links } = configOf(project);
  const type = project.isModule ? { type: "module" } : {};
  Object.assign(files, { "package.json": type, "lib/.keep": "" });
  links["deep/shortcut"] = "../lib";
  for (const module of project.modules) {
    const { home, style, extension } = module;
    files[pathOf(module)] = codeOf(module, name, project.isModule);
    if (home === "own" || home === "aliased") continue;
    const isModule = home === "linked" ? project.isModule : !style && extension === "js";
    files[`${folderOf(module)}/package.json`] = {
      name: module.name,
      main: `${module.name}.${extension}`,
      ...isModule && { type: "module" },
    };
    if (home === "installed") continue;
    links[`node_modules/${module.name}`] = posix.relative("node_modules", folderOf(module));
  }
  return { files, links };
}
