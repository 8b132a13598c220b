// Finds what `deno install` has downloaded for a project without node_modules: its deno.lock names the versions, and
// Deno's cache has their files. Asking `deno info` would be simpler, but that downloads whatever is missing.

import { createHash } from "node:crypto";
import { homedir } from "node:os";
import { join, resolve } from "@std/path";
import { fieldsOf } from "../../core/data/record.ts";
import { isFolder, namesIn, textIfThere } from "../if_there.ts";
import type { JsonFields } from "./project.ts";
import { userCacheFolder } from "../system.ts";

/** A package and a module of it, as an import names them. */
export interface PackageRequest {
  /** The registry that the specifier names; undefined for a bare name. */
  readonly registry: "npm" | "jsr" | undefined;
  readonly name: string;
  /** The range of acceptable versions; `*` for any. */
  readonly range: string;
  /** Empty, or a path such as `/mini`. */
  readonly subpath: string;
}

/** Parses `valibot`, `@scope/name/sub` or `npm:zod@^4/mini`; undefined if it names no package. */
export function parseRequest(specifier: string): PackageRequest | undefined {
  const found = /^(?:(npm|jsr):\/?)?((?:@[\w.~-]+\/)?[\w~-][\w.~-]*)(?:@([^/]+))?(\/.*)?$/
    .exec(specifier);
  if (found === null) return undefined;
  const [, prefix, name = "", range = "*", subpath = ""] = found;
  const registry = prefix === "npm" || prefix === "jsr" ? prefix : undefined;
  return { registry, name, range: decodeURIComponent(range), subpath };
}

/** Whether a version may lie in a range. Only the leading number is compared, and the second one after a 0. */
export function mayFit(version: string, range: string): boolean {
  const [, series] = /^[\^~=]?(0\.\d+|\d+)[\w.+-]*$/.exec(range) ?? [];
  return series === undefined || version.startsWith(`${series}.`);
}

/** The version that a deno.lock has for a request. */
export function lockedVersion(lock: JsonFields, request: PackageRequest): string | undefined {
  const specifiers = fieldsOf(lock.specifiers);
  const prefix = `${request.registry}:${request.name}@`;
  // Deno rewrites ranges, such as ^1.0.0 to 1.
  return [
    prefix + request.range,
    ...Object.keys(specifiers).filter((key) => key.startsWith(prefix)),
  ]
    .flatMap((key) => typeof specifiers[key] === "string" ? withoutPeers(specifiers[key]) : [])
    .find((version) => mayFit(version, request.range));
}

/** The package that a locked npm package, `user`, gets for the name `dependency`. */
export function lockedDependency(
  lock: JsonFields,
  user: { readonly name: string; readonly version: string },
  dependency: string,
): { name: string; version: string } | undefined {
  const packages = fieldsOf(lock.npm);
  const keysOf = (name: string) =>
    Object.keys(packages).filter((key) => key.startsWith(`${name}@`));
  const versionIn = (key: string) => withoutPeers(key.slice(key.indexOf("@", 1) + 1));
  const key = keysOf(user.name).find((key) => versionIn(key) === user.version) ?? "";
  const { dependencies = [], optionalDependencies = [] } = fieldsOf(packages[key]);
  // An entry is `name@version` or `alias@npm:name@version`, or only `name` if the lock has one version.
  const entry = [dependencies, optionalDependencies].flat().map(String)
    .find((entry) => entry.startsWith(`${dependency}@`))?.replace(/^.+?@npm:/, "") ??
    keysOf(dependency)[0];
  return entry === undefined
    ? undefined
    : { name: entry.slice(0, entry.indexOf("@", 1)), version: versionIn(entry) };
}

function withoutPeers(version: string): string {
  return version.replace(/_.*/, "");
}

/** The folder of an npm package in the cache, from whichever registry it came. */
export function cachedPackage(name: string, version: string): string | undefined {
  // The name and version come from a lock file, which may be untrusted.
  if (parseRequest(name)?.name !== name || !/^\d[\w.+-]*$/.test(version)) return undefined;
  const folder = join(cacheFolder(), "npm");
  return namesIn(folder).map((registry) => join(folder, registry, name, version)).find(isFolder);
}

/** The URL of a module of a JSR package; undefined if the cache lacks the package, or that lacks the module. */
export function cachedJsrModule(request: PackageRequest, version: string): string | undefined {
  const base = new URL(`${request.name}/${version}`, jsrUrl());
  const { exports } = fieldsOf(JSON.parse(cachedText(`${base}_meta.json`) ?? "{}"));
  const path = fieldsOf(exports)[`.${request.subpath}`];
  return typeof path === "string" ? new URL(path, `${base}/`).href : undefined;
}

/** Where the packages of JSR come from. */
export function jsrUrl(): string {
  return (Deno.env.get("JSR_URL") ?? "https://jsr.io").replace(/\/?$/, "/");
}

/** The text that Deno has downloaded from a URL, if it has. */
export function cachedText(url: string): string | undefined {
  const text = textIfThere(cachedFile(url));
  return text?.replace(/\n\/\/ denoCacheMetadata=.*$/, "");
}

/** Where Deno keeps what it downloads from a URL. */
export function cachedFile(url: string): string {
  const { protocol, hostname, port, pathname, search } = new URL(url);
  return join(
    join(cacheFolder(), "remote", protocol.slice(0, -1)),
    port === "" ? hostname : `${hostname}_PORT${port}`,
    createHash("sha256").update(pathname + search).digest("hex"),
  );
}

/** Deno's cache, as `deno info` shows it. */
export function cacheFolder(): string {
  const named = Deno.env.get("DENO_DIR");
  if (named) return resolve(named);
  return join(Deno.env.get("XDG_CACHE_HOME") || userCacheFolder(homedir()), "deno");
}
