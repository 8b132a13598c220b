// Callers write and read values of 4 MiB on three real boxes, beside one caller with small values.
// Exits with 1 if a target is missed. Linux only.
//
// `deno run -A tests/bench/large_values.ts [--program dist/ovid] [--seconds 60] [--callers 64]`
//
//   --gateway      The callers use HTTP. By default each has an `AgentClient` of its own.
//   --megabits N   Limits each link between two boxes to this many megabits a second.
//   --logs         Prints the logs of the boxes.

import { resolve } from "@std/path";
import { setTimeout as delay } from "node:timers/promises";
import { AgentClient, OperationError } from "../../client/mod.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { valueBytesMax } from "../../core/data/lengths.ts";
import { messageOf } from "../../core/error.ts";
import { parseArgs } from "node:util";
import { textsAgent, textsOf } from "../e2e/shared/large_texts.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";
import { freePorts } from "../e2e/shared/support.ts";
import { type Pass, Proxy } from "../rigs/proxy.ts";
import { median, round } from "./support.ts";

const { values: flags } = parseArgs({
  args: Deno.args,
  options: {
    program: { type: "string" },
    seconds: { type: "string", default: "60" },
    callers: { type: "string", default: "64" },
    megabits: { type: "string", default: "Infinity" },
    gateway: { type: "boolean" },
    logs: { type: "boolean" },
  },
});
const numbers = [flags.seconds, flags.callers, flags.megabits].map(Number);
const [seconds, callers, megabits] = numbers;
if (!numbers.every((each) => each >= 1)) {
  console.error("Expected numbers from 1 in --seconds, --callers and --megabits");
  Deno.exit(2);
}

const wanted = { megabytes: 1000, ratio: 15 };
/** The rest of a value has its type, its key and a serial number. */
const textBytes = valueBytesMax - 100;

type Ask = (question: AnyMessage) => Promise<Record<string, unknown>>;

await using boxes = new RealBoxes({ supervised: true });
const [port] = freePorts(1);
let serial = 0;
let encoding = Promise.resolve();

async function start(): Promise<void> {
  const { addresses } = boxes;
  const { program } = flags;
  if (program !== undefined) boxes.build = (args) => ({ command: resolve(program), args });
  boxes.writeFile("texts.ts", textsAgent);
  boxes.writeFile("grid.json", {
    agents: {
      texts: { type: "./texts.ts", boxes: addresses },
      web: { type: "gateway", box: addresses[2], attrs: { port, expose: ["texts"] } },
    },
  });
  for (const box of addresses) {
    const slow = megabits === Infinity ? [] : addresses.filter((other) => other !== box);
    const routes = slow.map((other) => `${other}=${slowRouteTo(other)}`).join(",");
    boxes.startBox(box, "--new", ...routes === "" ? [] : [`--at=${routes}`]);
  }
  await boxes.whole();
}

function slowRouteTo(box: string): string {
  const intercept = (pass: Pass): Pass => async (bytes) => {
    const ms = 8 * bytes.length / (1000 * megabits);
    if (ms >= 1) await delay(ms);
    await pass(bytes);
  };
  return `127.0.0.1:${boxes.adopt(new Proxy(Number(box.split(":")[1]), { intercept })).port}`;
}

function newCaller(): Ask {
  if (flags.gateway) return askGateway;
  const client = boxes.adopt(new AgentClient({ agent: "texts", boxes: boxes.addresses }));
  return (question) => client.ask(question);
}

async function askGateway({ type, ...fields }: AnyMessage): ReturnType<Ask> {
  const response = await fetch(`http://127.0.0.1:${port}/texts/${type}`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(fields),
  });
  const answer = await response.json();
  if (!response.ok) throw new OperationError(answer.certain, answer.error, answer.code);
  return answer;
}

/** Writes a new text, and reads it back. Returns the milliseconds for both. */
async function roundTrip(ask: Ask, key: string, body: string): Promise<number> {
  const text = `${serial++}${body}`;
  const startedAt = performance.now();
  await ask({ type: "put", key, text });
  if ((await ask({ type: "get", key })).text !== text) throw new Error("the text has changed");
  return performance.now() - startedAt;
}

/** Returns the highest ratio of a lone value's time to that of a tenth of it. */
async function measureLone(): Promise<number> {
  const ask = newCaller();
  let worst = 0;
  for (const [kind, text] of Object.entries(textsOf(textBytes))) {
    const [tenths, wholes]: number[][] = [[], []];
    for (let turn = 0; turn < 5; turn++) {
      tenths.push(await roundTrip(ask, "tenth", text.slice(0, text.length / 10)));
      wholes.push(await roundTrip(ask, "whole", text));
      // The stores write the value after its answer, which must not slow the next tenth.
      await delay(500);
    }
    const [tenth, whole] = [median(tenths), median(wholes)];
    const ratio = (whole / tenth).toFixed(1);
    console.log(`lone ${kind}: ${round(whole)} ms, a tenth ${round(tenth)} ms, ratio ${ratio}`);
    worst = Math.max(worst, whole / tenth);
  }
  return worst;
}

/** Runs one caller for each text. Returns whether calls were answered, and the rest clearly refused. */
async function load(name: string, texts: readonly string[], pauseMs: number): Promise<boolean> {
  const endsAt = performance.now() + 1000 * seconds;
  const waits: number[] = [];
  const others: string[] = [];
  let refused = 0;
  await Promise.all(texts.map(async (text, index) => {
    const ask = newCaller();
    const timed: Ask = async (question) => {
      const sentAt = performance.now();
      const answer = await ask(question);
      waits.push(performance.now() - sentAt);
      return answer;
    };
    while (performance.now() < endsAt) {
      // All callers share this thread. It must serve its sockets between two texts that it encodes.
      if (text.length > 1) await (encoding = encoding.then(() => delay(0)).then(() => delay(30)));
      try {
        await roundTrip(timed, `${name}${index}`, text);
        await delay(pauseMs);
      } catch (error) {
        if (error instanceof OperationError && error.certain && error.code === "overloaded") {
          refused++;
        } else others.push(messageOf(error).replace(/;.*;/, ";"));
        // As `Retry-After` asks.
        await delay(1000);
      }
    }
  }));
  console.log(
    `${name} calls: ${waits.length} answered (median ${round(median(waits))} ms, longest ` +
      `${round(Math.max(0, ...waits))} ms), ${refused} clearly refused, ${others.length} other`,
  );
  for (const [why, all] of Map.groupBy(others, String)) console.log(`  ${all.length} x ${why}`);
  return waits.length > 0 && others.length === 0;
}

function peakMegabytesOf(box: string): number {
  const status = Deno.readTextFileSync(`/proc/${boxes.pidOf(box)}/status`);
  return Number(/^VmHWM:\s+(\d+)/m.exec(status)?.[1]) * 1024 / 1e6;
}

const latestView = async () => Math.max(...await boxes.views());
const lostLinks = () => boxes.logs.split("lost the link to").length - 1;

await start();
const before = { view: await latestView(), lost: lostLinks() };
const ratio = await measureLone();
console.log(`${callers} callers for ${seconds} s ...`);
const kinds = Object.values(textsOf(textBytes));
const areClear = await Promise.all([
  load("large", Array.from({ length: callers }, (_, index) => kinds[index % kinds.length]), 0),
  load("small", ["x"], 50),
]);
const megabytes = boxes.addresses.map(peakMegabytesOf);
await boxes.whole();
const [elections, lost] = [await latestView() - before.view, lostLinks() - before.lost];
if (flags.logs) { for (const box of boxes.addresses) console.log(boxes.logOf(box)); }
console.log(`peak RSS: ${megabytes.map(round).join(", ")} MB`);
console.log(`elections: ${elections}, dropped links between boxes: ${lost}`);
const isMet = areClear.every(Boolean) && elections === 0 && lost === 0 && ratio <= wanted.ratio &&
  Math.max(...megabytes) <= wanted.megabytes;
console.log(isMet ? "All targets are met." : "A target is missed.");
Deno.exitCode = isMet ? 0 : 1;
