// A reader of docs/operations/kubernetes.md, who has a project and types the page's commands there.

import { assert, assertStringIncludes } from "@std/assert";
import { join, resolve } from "@std/path";
import { dockerFiles } from "../../cli/export/dockerfile.ts";
import { shellLine } from "../../cli/export/escape.ts";
import { ovidCommand, projectPath } from "../e2e/shared/support.ts";
import { onHost } from "../guest/host.ts";

/** The code blocks of the page in a tree of sources, by their headings. */
function blocksIn(sources: string): Map<string, string[]> {
  const page = Deno.readTextFileSync(join(sources, "docs/operations/kubernetes.md"));
  return new Map(
    page.split(/^##+ /m).map((section) => [
      section.slice(0, section.indexOf("\n")),
      Array.from(section.matchAll(/^```\w+\n(.*?)^```$/gms), ([, code = ""]) => code),
    ]),
  );
}

export class Operator {
  readonly project = resolve("shop");
  /** The heading and index of each block that was asked for. Two blocks may have the same text. */
  readonly #read = new Set<string>();
  #blocks = new Map<string, string[]>();

  constructor() {
    Deno.mkdirSync(join(this.project, "vendor"), { recursive: true });
    for (const name of ["grid.json", "ledger.ts"]) {
      this.write(name, Deno.readTextFileSync(projectPath("tests/kubernetes/site", name)));
    }
    for (const [name, text] of dockerFiles("grid.json")) this.write(name, text);
    this.write("package-lock.json", "{}\n");
    this.write(".env", "PAYMENT_KEY=secret\n");
    this.install();
  }

  /** The headings with a code block that no step has asked for. */
  get unreadHeadings(): string[] {
    return [...this.#blocks]
      .filter(([heading, codes]) =>
        codes.some((_, index) => !this.#read.has(`${heading} ${index}`))
      )
      .map(([heading]) => heading);
  }

  /** The page's way to run a command of Ovid in the cluster. */
  readonly ovid = "./shop-steps.sh ovid";

  /** Gives the project today's program and page, or those of the sources in a folder. */
  install(sources?: string): void {
    this.#blocks = blocksIn(sources ?? projectPath("."));
    const { command, args } = ovidCommand([], sources);
    const script = `#!/bin/sh\nexec ${shellLine([command, ...args])} "$@"\n`;
    Deno.writeTextFileSync(join(this.project, "vendor/ovid"), script, { mode: 0o755 });
  }

  read(name: string): string {
    return Deno.readTextFileSync(join(this.project, name));
  }

  write(name: string, text: string): void {
    Deno.writeTextFileSync(join(this.project, name), text);
  }

  /** The code block with this index below a heading. */
  block(heading: string, index = 0): string {
    const code = this.#blocks.get(heading)?.[index];
    assert(code !== undefined, `the page has no block ${index} below "${heading}"`);
    this.#read.add(`${heading} ${index}`);
    return code;
  }

  /** All code blocks below a heading, as one script. */
  allBlocks(heading: string): string {
    const count = this.#blocks.get(heading)?.length ?? 1;
    return Array.from({ length: count }, (_, index) => this.block(heading, index)).join("");
  }

  /** Runs commands until one fails, and returns what they have printed. The log "operator" has them all. */
  run(commands: string): Promise<string> {
    const log = resolve("logs/operator");
    Deno.writeTextFileSync(log, `\n${new Date().toISOString()}\n${commands}\n`, { append: true });
    const lines = ['cd "$PROJECT"', `{\n${commands}\n} 2>&1 | tee -a "$LOG"`];
    return onHost(lines.join("\n"), { PROJECT: this.project, LOG: log });
  }
}

/** Replaces a part that the text must have. */
export function edited(text: string, from: string, to: string): string {
  assertStringIncludes(text, from);
  return text.replaceAll(from, () => to);
}
