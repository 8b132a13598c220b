// What the name `Deno` means in the modules for Node: enough to read a grid file. It is no global.

import { lstatSync, readdirSync, readFileSync, realpathSync, type Stats, statSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import process from "node:process";

/** A class of errors that Node knows by their code. */
function withCode(code: string) {
  return { [Symbol.hasInstance]: (error?: { code?: unknown }) => error?.code === code };
}

function infoOf(stats: Stats) {
  return { isFile: stats.isFile(), isDirectory: stats.isDirectory(), size: stats.size };
}

function readDirSync(path: string) {
  return readdirSync(path, { withFileTypes: true })
    .map((entry) => ({
      name: entry.name,
      isFile: entry.isFile(),
      isDirectory: entry.isDirectory(),
    }));
}

const known = {
  build: { standalone: false, os: process.platform },
  cwd: () => process.cwd(),
  env: {
    get: (name: string) => process.env[name],
    set: (name: string, value: string) => void (process.env[name] = value),
    delete: (name: string) => void delete process.env[name],
    toObject: () => ({ ...process.env }),
  },
  errors: {
    IsADirectory: withCode("EISDIR"),
    NotADirectory: withCode("ENOTDIR"),
    NotFound: withCode("ENOENT"),
    PermissionDenied: withCode("EACCES"),
  },
  lstatSync: (path: string) => infoOf(lstatSync(path)),
  permissions: { querySync: () => ({ state: "granted" }) },
  async *readDir(path: string) {
    yield* readDirSync(path);
  },
  readDirSync,
  readFile: async (path: string) => new Uint8Array(await readFile(path)),
  readFileSync: (path: string) => new Uint8Array(readFileSync(path)),
  readTextFileSync: (path: string) => readFileSync(path, "utf8"),
  realPathSync: (path: string) => realpathSync(path),
  stat: async (path: string) => infoOf(await stat(path)),
  statSync: (path: string) => infoOf(statSync(path)),
};

export function refuse(): never {
  throw new Error("Cannot run a real box in Node: start it with the command ovid");
}

/** Refuses what `part` lacks. */
function only<T extends object>(part: T): T {
  return new Proxy(part, { get: (_, name) => name in part ? Reflect.get(part, name) : refuse() });
}

const inNode = only({ ...known, errors: only(known.errors) });

// Only real boxes use the two stacks.
export { inNode as Deno, refuse as AsyncDisposableStack, refuse as DisposableStack };
