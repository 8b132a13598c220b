// What open streams of events cost a gateway's ordinary requests, and how soon all of them have an event.
// One caller asks queries meanwhile, one after the other. In each round, every key gets a request that publishes.
// `deno run -A tests/bench/events.ts [STREAMS] [BOXES]`

import { inTurn, type Reader, Site } from "../rigs/topics/site.ts";
import { eventually } from "../eventually.ts";
import { median, quantile } from "./support.ts";

const [streams = 5000, boxCount = 3] = Deno.args.map(Number);
const rounds = 9;
const idleMs = 2000;

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Asks queries, one after the other, in a thread of its own: this one is busy reading the streams. */
const asking = `onmessage = async ({ data: url }) => {
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: '{"key":""}' };
  while (true) {
    const start = performance.now();
    await (await fetch(url, request)).json();
    postMessage([performance.timeOrigin + start, performance.now() - start]);
  }
};`;

class Asker implements Disposable {
  readonly #worker = new Worker(URL.createObjectURL(new Blob([asking])), { type: "module" });
  #queries: [start: number, ms: number][] = [];

  constructor(site: Site) {
    this.#worker.onmessage = ({ data }) => this.#queries.push(data);
    this.#worker.postMessage(site.urlOf("get"));
  }

  /** How long the queries took that were open during some work. */
  async timesDuring(work: () => Promise<unknown>): Promise<number[]> {
    this.#queries = [];
    const from = performance.timeOrigin + performance.now();
    await work();
    const to = performance.timeOrigin + performance.now();
    await eventually("a later query", () => (this.#queries.at(-1)?.[0] ?? 0) > to);
    return this.#queries.filter(([start, ms]) => start + ms > from && start < to).map(([, ms]) =>
      ms
    );
  }

  [Symbol.dispose](): void {
    this.#worker.terminate();
  }
}

/** Gives each stream one event. Returns how long it took until the last had it, or was told that it missed it. */
async function timeEvent(site: Site, keys: readonly string[], readers: readonly Reader[]) {
  for (const reader of readers) reader.text = "";
  const start = performance.now();
  await inTurn([...new Set(keys)], 64, (key) => site.post("say", { key }));
  await eventually(
    "all have it",
    () => readers.every(({ text }) => /"said"|"ovid\.missed"/.test(text)),
  );
  return Math.max(...readers.map(({ at }) => at)) - start;
}

const describe = (times: number[]) =>
  `${median(times).toFixed(2)} ms, 99 % within ${quantile(times, 0.99).toFixed(1)} ms`;

for (const keyCount of [1, streams]) {
  await using site = new Site(boxCount);
  await site.up();
  using asker = new Asker(site);
  const timeIdle = async () => describe(await asker.timesDuring(() => pause(idleMs)));
  await timeIdle();
  console.log(`${streams} streams on ${keyCount} keys, ${boxCount} boxes`);
  console.log(`  a query without streams:      ${await timeIdle()}`);
  const keys = Array.from({ length: streams }, (_, at) => `k${at % keyCount}`);
  const readers = await site.read(keys);
  console.log(`  a query beside idle streams:  ${await timeIdle()}`);
  const [times, spans]: [number[], number[]] = [[], []];
  while (spans.length < rounds) {
    times.push(
      ...await asker.timesDuring(async () => spans.push(await timeEvent(site, keys, readers))),
    );
    const missed = readers.filter(({ text }) => text.includes('"ovid.missed"')).length;
    if (missed > 0) {
      console.log(`  round ${spans.length}: ${missed} streams got ovid.missed, expected none`);
      Deno.exitCode = 1;
    }
  }
  console.log(`  a query while events go out:  ${describe(times)}`);
  const [usual, least, most] = [median(spans), Math.min(...spans), Math.max(...spans)].map(
    Math.round,
  );
  console.log(`  until each stream has one:    ${usual} ms (${least} to ${most})`);
}
