// The one process of esbuild that the whole program shares, and its errors.

import type { ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { fromFileUrl, resolve } from "@std/path";
import type { Message } from "esbuild";
import { fieldsOf } from "../../core/data/record.ts";
import { messageOf } from "../../core/error.ts";
import { importAdvice } from "./entry_points.ts";
import { withPlace } from "./resolver.ts";

export type Esbuild = typeof import("esbuild");

let uses: Promise<unknown> = Promise.resolve();
/** How many callers of {@linkcode keepEsbuild} still need its process. */
let keepers = 0;
/** The child processes that were started while esbuild was in use, each with the promise of its end. */
const children = new Map<ChildProcess, Promise<unknown>>();

function noteChild(message: unknown): void {
  const child = fieldsOf(message).process as ChildProcess;
  children.set(child, new Promise((resolve) => child.once("close", resolve)));
}

/** Uses esbuild, after all earlier uses. Its process then ends, so that neither a box nor a test keeps it. */
export function withEsbuild<T>(use: (esbuild: Esbuild) => Promise<T>): Promise<T> {
  const result = uses.then(async () => {
    // For synchronous calls, esbuild would keep a thread, which does not find our executable.
    const name = "ESBUILD_WORKER_THREADS";
    const isSet = Deno.env.get(name) !== undefined;
    if (!isSet) Deno.env.set(name, "0");
    const esbuild = await import("esbuild").finally(() => isSet || Deno.env.delete(name));
    subscribe("child_process", noteChild);
    try {
      return await use(esbuild);
    } finally {
      unsubscribe("child_process", noteChild);
      if (keepers === 0) await stop(esbuild);
    }
  });
  uses = result.catch(() => {});
  return result;
}

/**
 * Stops esbuild and waits for its process. Its own `stop` returns earlier, which a test runner would report as a leak.
 */
async function stop(esbuild: Esbuild): Promise<void> {
  await esbuild.stop();
  for (const [child, closed] of children) {
    children.delete(child);
    if (child.pid === undefined || !child.spawnargs.join().includes(`service=${esbuild.version}`)) {
      continue;
    }
    child.ref();
    await closed;
  }
}

/** Starts esbuild, and keeps it running between its uses. Returns the function that ends this. */
export function keepEsbuild(): () => Promise<void> {
  keepers++;
  // If it cannot start, the next use says so.
  withEsbuild((esbuild) => esbuild.transform("")).catch(() => {});
  return () => withEsbuild(() => Promise.resolve(void keepers--)).catch(() => {});
}

/** What esbuild threw, with a line for each problem; it names files relative to `folder`. */
export function describeBuildError(error: unknown, folder: string): string {
  const { errors } = fieldsOf(error) as { errors?: readonly Message[] };
  if (errors === undefined || errors.length === 0) return messageOf(error);
  return errors.map(({ text, detail, location }) => {
    const advice = importAdvice(text);
    const step = advice === undefined ? "" : `; ${advice}`;
    if (location === null) return text + step;
    const { file, line, column, lineText } = location;
    const path = file.startsWith("file:") ? fromFileUrl(file) : resolve(folder, file);
    // esbuild counts columns from 0; everyone else counts from 1.
    const place = `${path}:${line}:${column + 1}`;
    return `${withPlace(detail ?? text, place)}${step}\n  ${lineText}\n  ${" ".repeat(column)}^`;
  }).join("\n");
}
