// A real Prometheus on a loopback port, and its promtool.

import { assert, assertEquals } from "@std/assert";
import { yaml } from "../../../../cli/export/escape.ts";
import { eventually } from "../../../eventually.ts";
import { findProgram } from "../../../rigs/programs.ts";
import { freePorts, Running, Workspace } from "../../shared/support.ts";

export const lacksPrometheus = ["prometheus", "promtool"].some((name) => !findProgram(name));

/** Runs promtool, which must succeed. */
export async function promtool(line: readonly string[], input = ""): Promise<void> {
  await using running = new Running([], { command: "promtool", line });
  if (input !== "") await running.type(input);
  await running.endInput();
  assert((await running.end()).success, running.stdout + running.stderr);
}

export type Labels = { readonly [label: string]: string };

export class Prometheus implements AsyncDisposable {
  readonly #workspace = new Workspace();
  readonly #address = `127.0.0.1:${freePorts(1)[0]}`;
  readonly #running: Running;

  constructor(rules: string, targets: readonly string[]) {
    const config = {
      global: { scrape_interval: "500ms", evaluation_interval: "500ms" },
      rule_files: ["rules.yml"],
      scrape_configs: [{ job_name: "ovid-shop", static_configs: [{ targets }] }],
    };
    Deno.writeTextFileSync(this.#workspace.file("rules.yml"), rules);
    Deno.writeTextFileSync(this.#workspace.file("prometheus.yml"), yaml(config));
    const line = [
      "--config.file=prometheus.yml",
      "--storage.tsdb.path=data",
      `--web.listen-address=${this.#address}`,
    ];
    this.#running = new Running([], { command: "prometheus", line, cwd: this.#workspace.path });
  }

  get log(): string {
    return this.#running.stderr;
  }

  async ready(): Promise<void> {
    await this.#running.until("Prometheus is ready", () => this.log.includes("ready to receive"));
  }

  /** The labels of the series that an expression gives now. */
  async query(query: string): Promise<Labels[]> {
    const url = `http://${this.#address}/api/v1/query?${new URLSearchParams({ query })}`;
    const { error, data } = await (await fetch(url)).json();
    assertEquals(error, undefined, query);
    return data.result.map(({ metric }: { metric: Labels }) => metric);
  }

  /** Waits until an expression gives a series. */
  async until(query: string): Promise<void> {
    await eventually(query, async () => {
      // The answer changes only with a scrape, so more frequent queries would only slow the boxes.
      await new Promise((resolve) => setTimeout(resolve, 100));
      return (await this.query(query)).length > 0;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#running[Symbol.asyncDispose]();
    this.#workspace[Symbol.dispose]();
  }
}
