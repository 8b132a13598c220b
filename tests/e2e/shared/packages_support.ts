// Projects with packages, for the tests of what users' files may import.

import { assertEquals } from "@std/assert";
import { dirname } from "@std/path";
import { freePorts, type ProcessResult, Running, Workspace } from "./support.ts";

/** A user's project in a temporary folder. */
export class Project extends Workspace {
  /** Added to the environment of each command. */
  readonly env: Record<string, string> = {};

  /** The command of Ovid. Default: the program under test. */
  command: string | undefined;

  /** Writes files by their paths; anything but a string as JSON. */
  write(files: Readonly<Record<string, unknown>>): this {
    for (const [name, content] of Object.entries(files)) {
      Deno.mkdirSync(dirname(this.file(name)), { recursive: true });
      const text = typeof content === "string" ? content : JSON.stringify(content);
      Deno.writeTextFileSync(this.file(name), text);
    }
    return this;
  }

  link(name: string, target: string): this {
    Deno.mkdirSync(dirname(this.file(name)), { recursive: true });
    Deno.symlinkSync(target, this.file(name));
    return this;
  }

  start(...args: string[]): Running {
    const { path: cwd, env, command } = this;
    return new Running(args, { cwd, env, ...command && { command, line: args } });
  }

  async run(...args: string[]): Promise<ProcessResult> {
    const running = this.start(...args);
    const { code } = await running.end();
    return { code, stdout: running.stdout, stderr: running.stderr };
  }

  /** Runs a command of Ovid that must succeed, and returns its output. */
  async fine(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(...args);
    assertEquals(code, 0, `ovid ${args.join(" ")}:\n${stdout}${stderr}`);
    return stdout;
  }

  /** Runs an installer, which must succeed. */
  async install(command: string, ...args: string[]): Promise<void> {
    const options = { args, cwd: this.path, env: this.env };
    const { code, stderr } = await new Deno.Command(command, options).output();
    assertEquals(code, 0, new TextDecoder().decode(stderr));
  }

  /** What the agent `a` of a grid says in a real box. */
  async said(grid: string, ...flags: string[]): Promise<string> {
    await using box = this.start("box", grid, ...flags);
    await Promise.race([box.up(), box.end().then(() => Promise.reject(new Error(box.stderr)))]);
    return await this.ask(grid);
  }

  async ask(grid: string): Promise<string> {
    const answer = await this.fine("send", grid, "a", '{"type":"ask"}');
    return JSON.parse(answer.replace(/^told /, "")).text;
  }
}

/** An agent that answers `ask` with the value of `expression`, after the lines `head`. */
export function teller(head: string, expression: string): string {
  return `${head}
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "teller",
  protocol: { ask: z.object({}), told: z.object({ text: z.string() }) },
  queries: { ask: "told" },
  on: { ask: (_state, _message, ctx) => ctx.answer({ type: "told", text: String(${expression}) }) },
});
`;
}

/** A grid whose agent `a` is the plugin a.ts. */
export function gridOf(entry: object = {}, simulation: object = {}): object {
  const messages = [{ message: { type: "ask" }, answers: { told: null } }];
  return {
    agents: { a: { type: "./a.ts", box: `127.0.0.1:${freePorts(1)[0]}`, ...entry } },
    simulation: { workload: { type: "mail", to: "a", messages }, ...simulation },
  };
}
