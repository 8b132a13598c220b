// Finds the package manager of a user's project, for the commands that Ovid prints. Another
// manager's command may be refused: npm runs nothing where `devEngines` names pnpm.

// deno-lint-ignore-file ovid/no-flags -- These are the flags of package managers.

import { join } from "@std/path";
import { fieldsOf } from "../core/data/record.ts";
import { unlessThrown } from "../core/error.ts";
import { withoutByteOrderMark } from "../core/text/byte_order_mark.ts";
import { exists, foldersAbove, textOf } from "./if_there.ts";

/** The commands of a package manager. */
interface ManagerCommands {
  readonly name: "npm" | "pnpm" | "yarn" | "bun";
  /** Adds the packages that follow it to the project. */
  readonly add: string;
  /** Runs an executable of the project's packages, without fetching it. */
  readonly exec: string;
  /** Fetches a package, and runs its executable. */
  readonly fetchAndRun: string;
}

export interface PackageManager extends ManagerCommands {
  /** The root of the project's workspace, or else the project's folder. */
  readonly root: string;
  /** Whether it is Yarn 2 or later. */
  readonly isModernYarn: boolean;
}

const commands = {
  npm: { name: "npm", add: "npm install", exec: "npx --no --", fetchAndRun: "npx" },
  pnpm: { name: "pnpm", add: "pnpm add", exec: "pnpm exec", fetchAndRun: "pnpm dlx" },
  yarn: { name: "yarn", add: "yarn add", exec: "yarn", fetchAndRun: "yarn dlx" },
  bun: { name: "bun", add: "bun add", exec: "bun run", fetchAndRun: "bunx" },
} as const satisfies Record<string, ManagerCommands>;

/**
 * The files that identify a package manager. A package-lock.json is often a leftover, so it comes
 * last.
 */
const managerFiles: ReadonlyMap<string, ManagerCommands> = new Map<string, ManagerCommands>([
  ["pnpm-lock.yaml", commands.pnpm],
  ["pnpm-workspace.yaml", commands.pnpm],
  ["yarn.lock", commands.yarn],
  [".yarnrc.yml", commands.yarn],
  ["bun.lock", commands.bun],
  ["bun.lockb", commands.bun],
  ["package-lock.json", commands.npm],
]);

/** The package manager of the project that an absolute folder belongs to; npm if nothing shows one. */
export function packageManagerIn(place: string): PackageManager {
  const folder = foldersFrom(place).find((each) => exists(join(each, "package.json"))) ?? place;
  const root = workspaceRootOf(folder) ?? folder;
  const has = (name: string) => exists(join(root, name));
  const declared = declaredIn(root);
  const found = [...managerFiles].filter(([name]) => has(name)).map(([, each]) => each);
  // `devEngines` may allow several managers. The files then show which one is in use.
  const isAllowed = ({ name }: ManagerCommands) => declared.size === 0 || declared.has(name);
  const own: ManagerCommands = [...found, ...Object.values(commands)].find(isAllowed) ??
    commands.npm;
  if (own.name === "yarn") {
    const major = /\d+/.exec(declared.get("yarn") ?? "")?.[0];
    const isModernYarn = major !== undefined
      ? Number(major) > 1
      : has(".yarnrc.yml") || /^__metadata:/m.test(textOf(join(root, "yarn.lock")) ?? "");
    if (isModernYarn) return { ...own, root, isModernYarn };
    const add = "workspaces" in manifestIn(folder) ? `${own.add} -W` : own.add;
    return { ...own, add, fetchAndRun: "npx --force", root, isModernYarn };
  }
  const isPnpmRoot = own.name === "pnpm" && exists(join(folder, "pnpm-workspace.yaml"));
  return { ...own, add: isPnpmRoot ? `${own.add} -w` : own.add, root, isModernYarn: false };
}

const foldersFrom = (folder: string): string[] => [folder, ...foldersAbove(folder)];

/** The root of the workspace that a project belongs to. One with its own lock file belongs to none. */
function workspaceRootOf(folder: string): string | undefined {
  if ([...managerFiles.keys()].some((name) => exists(join(folder, name)))) return undefined;
  return foldersFrom(folder).find((each) =>
    exists(join(each, "pnpm-workspace.yaml")) || "workspaces" in manifestIn(each)
  );
}

/** The version or range of each manager that a package.json allows. Empty if it names none. */
function declaredIn(folder: string): Map<string, string> {
  const { packageManager, devEngines } = manifestIn(folder);
  const [, name, version = ""] = /^(\w+)@(.*)/.exec(String(packageManager)) ?? [];
  if (name !== undefined) return new Map([[name, version]]);
  const engines = [fieldsOf(devEngines).packageManager ?? []].flat().map(fieldsOf);
  return new Map(engines.map(({ name, version = "" }) => [String(name), String(version)]));
}

function manifestIn(folder: string): Readonly<Record<string, unknown>> {
  const text = textOf(join(folder, "package.json")) ?? "{}";
  return fieldsOf(unlessThrown(() => JSON.parse(withoutByteOrderMark(text))));
}
