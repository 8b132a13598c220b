// The requests to the guest's gateway, as files for `curl -K`, and what their answers say.

import { assert, assertEquals } from "@std/assert";
import { pick, type Random } from "../../../core/random.ts";

export const agents = ["plain", "replicated"];

const keys = Array.from({ length: 12 }, (_, index) => `k${index}`);

/** More than a guest can send before its cut. */
const writesPerBoot = 3000;

function request(path: string, body: object, writeOut: string): string {
  return `url 127.0.0.1:5780/${path}\njson ${JSON.stringify(body)}\nwrite-out "${writeOut}\\n"\n`;
}

export function writeRequests(random: Random, boot: number): string {
  return Array.from({ length: writesPerBoot }, (_, index) => {
    const body = { key: pick(random, keys), write: boot * writesPerBoot + index };
    return request(
      `${pick(random, agents)}/add`,
      body,
      `%{stderr}write ${body.write} %{http_code}`,
    );
  }).join("next\n");
}

/** Gives each agent an entity, and so a store. */
export function firstRequests(): string {
  return agents.map((agent, index) =>
    request(`${agent}/add`, { key: keys[0], write: -1 - index }, "")
  ).join("next\n");
}

export function readRequests(): string {
  return agents.flatMap((agent) => keys.map((key) => request(`${agent}/get`, { key }, ""))).join(
    "next\n",
  );
}

export function acknowledgedIn(output: string): Set<number> {
  return new Set(output.matchAll(/write (\d+) 200\n/g).map(([, write]) => Number(write)));
}

/** The writes in the answers to `readRequests`, or in a dump. */
export function storedIn(output: string): Set<number> {
  const writes = output.split("\n").filter(Boolean).flatMap((line): number[] => {
    const answer = JSON.parse(line);
    const { writes } = answer.state ?? answer;
    assert(Array.isArray(writes), `An entity cannot be read: ${line}`);
    return writes;
  });
  const distinct = new Set(writes);
  assertEquals(distinct.size, writes.length, "A write was applied twice");
  return distinct;
}
