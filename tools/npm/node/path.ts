// What `@std/path` means in the modules for Node. The original asks Deno for the current folder.

export { basename, dirname, isAbsolute, join, normalize, relative, resolve } from "node:path";
export { fileURLToPath as fromFileUrl, pathToFileURL as toFileUrl } from "node:url";
