// Draws a small project: its modules, and how they import each other. It leaves out what
// docs/reference/packages.md lists as different from tsx, and what tsx itself cannot run.

import { pick, type Random, randomInteger, seededRandom } from "../../core/random.ts";

export interface DrawnModule {
  readonly name: string;
  /** A `linked` one is a package of the workspace, and an `aliased` one is in a folder that has a link too. */
  readonly home: "own" | "aliased" | "linked" | "installed" | "pnpm";
  readonly extension: string;
  /** How CommonJS exports; undefined for an ES module. A lexer finds no name of `assigned`. */
  readonly style?: "properties" | "object" | "assigned" | "compiled";
  readonly hasDefault: boolean;
  readonly edges: Edge[];
}

export interface Edge {
  readonly to: DrawnModule;
  readonly how:
    | "named"
    | "default"
    | "namespace"
    | "bare"
    | "reexport"
    | "star"
    | "require"
    | "computed"
    | "lazy"
    | "dynamic";
  /** Chooses among the specifiers that name the module. */
  readonly spelling: number;
}

export interface DrawnProject {
  /** Whether its package.json has `"type": "module"`. Otherwise tsx compiles all to CommonJS. */
  readonly isModule: boolean;
  /** How its tsconfig.json comes by its `paths`. */
  readonly config: "own" | "path" | "list" | "package" | "linked" | "exports" | "field";
  /** The first is the entry. */
  readonly modules: readonly DrawnModule[];
}

export const isInstalled = ({ home }: DrawnModule): boolean => ["installed", "pnpm"].includes(home);

export function drawProject(seed: number): DrawnProject {
  const random = seededRandom(BigInt(seed));
  const isModule = random() < 0.4;
  const [own, packages] = [randomInteger(random, 3, 7), randomInteger(random, 1, 4)];
  const modules = Array.from(
    { length: own + packages },
    (_, at) => drawModule(random, at, at >= own, isModule),
  );
  const links = modules.flatMap((to, at) => {
    const importers = modules.slice(0, at);
    const first = pick(random, importers);
    const forward = importers.filter((from) => from === first || random() < 0.2);
    const back = modules.slice(at + 1, own).filter(() => random() < 0.15);
    return [...forward, ...back].map((from) => ({ from, to, order: random() }));
  }).sort((a, b) => a.order - b.order);
  const reaches = (from: DrawnModule, to: DrawnModule): boolean => {
    const found = new Set([from]);
    for (const each of found) for (const link of links) if (link.from === each) found.add(link.to);
    return links.some((link) => found.has(link.from) && link.to === to);
  };
  for (const { from, to } of links) {
    const how = pick(random, waysOf(from, to, isModule, reaches(to, to)));
    if (how !== undefined) from.edges.push({ to, how, spelling: randomInteger(random, 0, 59) });
  }
  // In a circle, `module.exports = ...` would leave the others with an empty object.
  for (const each of modules) {
    if (each.style && reaches(each, each)) Object.assign(each, { style: "properties" });
  }
  // Without `"type": "module"`, tsx misses the names of an `export *` that a circle has not reached yet.
  for (const each of modules.filter((each) => !isModule && reaches(each, each))) {
    for (const edge of each.edges) if (edge.how === "star") Object.assign(edge, { how: "bare" });
  }
  const configs = ["own", "path", "list", "package", "linked", "exports", "field"] as const;
  return { isModule, config: pick(random, configs), modules };
}

function drawModule(
  random: Random,
  at: number,
  isPackage: boolean,
  isModule: boolean,
): DrawnModule {
  const homes = isPackage ? ["installed", "pnpm"] : ["own", "own", "aliased", "linked"];
  const home = at === 0 ? "own" : pick(random, homes);
  const isCommonJs = at > 0 && random() < (isPackage ? 0.7 : 0.35);
  const styles = ["properties", "object", "assigned", ...isPackage ? ["compiled"] : []];
  const extensions = isCommonJs
    ? isPackage ? ["js", "cjs"] : ["cjs", "cts", ...isModule ? [] : ["js"]]
    : isPackage
    ? ["js", "mjs"]
    : ["ts", "ts", "tsx", "js", ...isModule ? ["mts", "mjs"] : []];
  return {
    name: `m${at}`,
    home,
    extension: at === 0 ? "ts" : pick(random, extensions),
    style: isCommonJs ? pick(random, styles) : undefined,
    hasDefault: isCommonJs || random() < 0.5,
    edges: [],
  };
}

function waysOf(
  from: DrawnModule,
  to: DrawnModule,
  isModule: boolean,
  isInCircle: boolean,
): Edge["how"][] {
  const isPlain = !isInstalled(from) && !isInstalled(to) && to.home !== "linked";
  const requires: Edge["how"][] = ["require", "require", "lazy", ...isPlain ? ["computed"] : []];
  // With `"type": "module"`, tsx runs a required ES module a second time, and gives ES modules no `require`.
  if (from.style !== undefined) return isModule && !to.style ? ["dynamic"] : requires;
  const ways: Edge["how"][] = ["bare", "bare"];
  // Node's own lexer decides there, and in any package.
  const isLexed = ["properties", "compiled"].includes(to.style) || isInCircle;
  const hasNames = !to.style || (isLexed && to.extension !== "cts") ||
    (!isModule && !isInstalled(from));
  if (hasNames) ways.push("named", "named");
  // Without `"type": "module"`, tsx copies the names that a module has so far, and unwraps `default`.
  if (hasNames && !(isInCircle && to.style)) ways.push("namespace", "reexport");
  const isDenosOwn = to.style && isInstalled(from);
  if (hasNames && !isInCircle && to.edges.length === 0 && !isDenosOwn) ways.push("star");
  if (to.hasDefault && (isModule || to.style !== "compiled")) ways.push("default");
  if (isInstalled(from)) return ways;
  // Without it, tsx also runs a module again for `import()`.
  return [...ways, ...isModule ? hasNames ? ["dynamic"] : [] : requires];
}
