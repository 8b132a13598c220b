// The gateway of a real box with real clients, both authorized and not. The box survives all of them.

import { assert, assertEquals, assertLess, assertStringIncludes } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { freePorts, type Running } from "../shared/support.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

const token = "correct-horse-battery";

/** A box with a group of one, its client and a gateway. */
class Gateway extends RealBoxes {
  readonly box: Running;
  readonly port: number;
  readonly url: string;

  constructor() {
    super({ boxes: 1 });
    const [box = ""] = this.addresses;
    const [port = 0] = freePorts(1);
    const servers = ["s"];
    const replicas = ["r"];
    const machine = "gobby_service";
    const agents = {
      s: { type: "gobby_server", box, attrs: { servers, group: "group" } },
      group: { type: "vr_client", box, attrs: { replicas } },
      r: { type: "vr_replica", box, attrs: { replicas, machine, bootstrap: true } },
      c: { type: "gobby_client", box, attrs: { servers } },
      g: { type: "gobby_gateway", box, attrs: { client: "c", port, token } },
    };
    this.writeFile(this.grid, agents);
    this.box = this.startBox(box);
    this.port = port;
    this.url = `http://127.0.0.1:${port}`;
  }

  /** Sends a request with the token, unless `headers` say otherwise. */
  fetch(path: string, { headers = {}, ...init }: RequestInit = {}): Promise<Response> {
    const type = init.body === undefined ? {} : { "content-type": "application/json" };
    const all = { authorization: `Bearer ${token}`, ...type, ...Object(headers) };
    return fetch(`${this.url}${path}`, { ...init, headers: all });
  }

  /** The status, and the body as JSON. */
  async ask(path: string, init: RequestInit = {}): Promise<[number, Record<string, unknown>]> {
    const response = await this.fetch(path, init);
    return [response.status, await response.json()];
  }

  async put(key: string, value: string): Promise<number> {
    const body = JSON.stringify({ value });
    const [status, answer] = await this.ask(`/v1/keys/${key}`, { method: "PUT", body });
    assertEquals(status, 200, JSON.stringify(answer));
    return Number(answer["revision"]);
  }

  /** Waits until it answers. */
  async ready(): Promise<this> {
    await eventually("the gateway to answer", async () => {
      assert(!this.box.stderr.includes("was stopped"), this.box.stderr);
      try {
        return (await this.ask("/v1/status"))[0] === 200;
      } catch {
        return false;
      }
    }, 30_000);
    return this;
  }

  /** Sends raw bytes, and returns the refusal, or everything until the gateway closes. */
  async raw(text: string): Promise<string> {
    const connection = await Deno.connect({ hostname: "127.0.0.1", port: this.port });
    const bytes = new TextEncoder().encode(text);
    await connection.write(bytes);
    const decoder = new TextDecoder();
    const buffer = new Uint8Array(65536);
    let answer = "";
    while (!answer.includes('"certain"')) {
      const count = await connection.read(buffer);
      if (count === null) break;
      answer += decoder.decode(buffer.subarray(0, count), { stream: true });
    }
    connection.close();
    return answer;
  }
}

/** Reads a stream until `enough` returns true, and disconnects. */
async function read(response: Response, enough: (text: string) => boolean): Promise<string> {
  const decoder = new TextDecoder();
  let text = "";
  assert(response.body !== null);
  for await (const bytes of response.body) {
    text += decoder.decode(bytes, { stream: true });
    if (enough(text)) break;
  }
  return text;
}

/** The revisions of the events of a stream. */
function revisions(text: string): number[] {
  return [...text.matchAll(/^data: \{"revision":(\d+)/gm)].map(([, digits]) => Number(digits));
}

const write = { method: "POST", body: '{"kind":"put","key":"evil","value":"1"}' };

async function refuseStrangers(gateway: Gateway): Promise<void> {
  const form = "application/x-www-form-urlencoded";
  const strangers: readonly [number, RequestInit][] = [
    [401, { ...write, headers: { authorization: "" } }],
    [401, { ...write, headers: { authorization: "Bearer wrong-horse-battery" } }],
    [403, { ...write, headers: { origin: "https://foreign.example" } }],
    [415, { ...write, headers: { "content-type": form } }],
    [415, { ...write, headers: { "content-type": "text/plain" } }],
    [413, { ...write, body: "x".repeat(4 * 1024 * 1024 + 1) }],
  ];
  for (const [wanted, init] of strangers) {
    const [status, { certain, error }] = await gateway.ask("/v1/ask", init);
    assertEquals([status, certain], [wanted, true], String(error));
  }
  const preflight = await gateway.fetch("/v1/ask", {
    method: "OPTIONS",
    headers: { origin: "https://foreign.example", "access-control-request-method": "POST" },
  });
  assertEquals([preflight.status, preflight.headers.get("access-control-allow-origin")], [
    403,
    null,
  ]);
  await preflight.body?.cancel();
  const rebound = await gateway.raw(
    `GET /v1/status HTTP/1.1\r\nHost: foreign.example:${gateway.port}\r\n` +
      `Authorization: Bearer ${token}\r\n\r\n`,
  );
  assertStringIncludes(rebound, "HTTP/1.1 403 ");
  // Requests that a web page can make a browser send to any port without asking.
  for (
    const text of ["\x16\x03\x01\x02\x00\x01\r\n\r\n", "GET /\r\n\r\n", `${"x".repeat(20_000)}`]
  ) {
    assertStringIncludes(await gateway.raw(text), "HTTP/1.1 4");
  }
  assertEquals((await gateway.ask("/v1/keys/evil"))[0], 404);
}

async function resume(gateway: Gateway): Promise<void> {
  const first = await gateway.fetch("/v1/watch?prefix=w/");
  assertEquals(first.headers.get("content-type"), "text/event-stream; charset=utf-8");
  const told = await gateway.put("w/a", "1");
  const seen = await read(first, (text) => revisions(text).includes(told));
  const missed = [await gateway.put("w/a", "2"), await gateway.put("w/b", "3")];
  const id = [...seen.matchAll(/^id: (\d+)$/gm)].at(-1)?.[1] ?? "";
  const again = await gateway.fetch("/v1/watch?prefix=w/", { headers: { "last-event-id": id } });
  const last = await gateway.put("w/a", "4");
  const rest = await read(again, (text) => revisions(text).includes(last));
  assertEquals([revisions(seen), revisions(rest)], [[told], [...missed, last]]);
}

/** A client watches and never reads, until more is waiting than the box and the system buffer. */
async function outliveSlowReader(gateway: Gateway): Promise<void> {
  const slow = await Deno.connect({ hostname: "127.0.0.1", port: gateway.port });
  await slow.write(new TextEncoder().encode(
    "GET /v1/watch?prefix=s/ HTTP/1.1\r\nHost: localhost\r\n" +
      `Authorization: Bearer ${token}\r\n\r\n`,
  ));
  const value = "x".repeat(60_000);
  const puts = 300;
  let length = 0;
  for (let put = 0; put < puts; put++) length += (await gateway.put("s/a", value), value.length);
  const buffer = new Uint8Array(1 << 20);
  let got = 0;
  const readOn = async () => {
    for (let count; (count = await slow.read(buffer)) !== null;) got += count;
  };
  // The client was cut off: its stream ends, gracefully or not, and not everything was buffered for it.
  await readOn().catch(() => {});
  slow.close();
  assertLess(got, length);
}

Deno.test("gobby_gateway serves those who may, and a box outlives everybody else", async () => {
  await using gateway = await new Gateway().ready();
  const { pid } = gateway.box.process;
  await refuseStrangers(gateway);
  await resume(gateway);
  await outliveSlowReader(gateway);
  await refuseStrangers(gateway);
  const [status, { keys }] = await gateway.ask("/v1/status");
  assertEquals([status, keys, gateway.box.process.pid], [200, 3, pid]);
  assert(!gateway.box.stderr.includes("was stopped"), gateway.box.stderr);
  assert(!gateway.box.stderr.includes("starts again"), gateway.box.stderr);
});
