// The processes of the production test. If the test has root, they do not.

import { assertEquals } from "@std/assert";
import { Running } from "../../shared/support.ts";

/** PostgreSQL needs a user with a name, so 65534 stands for that of the image. */
export const user: number = Deno.uid() || 65534;

export interface Place {
  readonly cwd: string;
  readonly env?: Record<string, string>;
}

/** Starts a command without the variables by which the test finds Deno and Ovid. */
export function start(words: readonly string[], { cwd, env = {} }: Place): Running {
  const unset = Object.keys(Deno.env.toObject())
    .filter((name) => /^(DENO|OVID|XDG|npm_(?!config_registry))/.test(name) && !(name in env));
  const drop = ["setpriv", `--reuid=${user}`, `--regid=${user}`, "--clear-groups"];
  const line = [...unset.flatMap((name) => ["-u", name]), ...Deno.uid() ? [] : drop, ...words];
  return new Running([], { command: "env", line, cwd, env });
}

/** Runs a command that must succeed, and returns its output. */
export async function fine(words: readonly string[], place: Place): Promise<string> {
  const process = start(words, place);
  const { code } = await process.end();
  assertEquals(code, 0, `${words.join(" ")}\n${process.stdout}${process.stderr}`);
  return process.stdout;
}

/** Makes a folder that belongs to that user. */
export function ownFolder(path: string): string {
  Deno.mkdirSync(path, { recursive: true });
  Deno.chownSync(path, user, null);
  return path;
}

/** A process that is started again when it ends, unless it has one of the `final` exit codes. */
export class Supervised {
  readonly lives: Running[] = [];
  readonly #over: Promise<void>;
  #isStopped = false;

  constructor(begin: () => Running, final: readonly number[]) {
    this.#over = (async () => {
      while (!this.#isStopped) {
        const life = begin();
        this.lives.push(life);
        if (final.includes((await life.end()).code)) return;
      }
    })();
  }

  async stop(signal: Deno.Signal): Promise<void> {
    this.#isStopped = true;
    this.lives.at(-1)?.kill(signal);
    await this.#over;
  }
}
