// The routes of the gateway for agents/worker.ts, in a plain `Deno.serve`. Alone, it keeps its counters
// in a Map, and so shows the least that HTTP costs. With a box, it passes each call to an `AgentClient`.

import { AgentClient } from "../../../client/mod.ts";

const [port, box] = Deno.args;
const client = box === undefined ? undefined : new AgentClient({ agent: "counters", boxes: [box] });
const totals = new Map<string, number>();
const streams = new Set<ReadableStreamDefaultController<Uint8Array>>();
const encoder = new TextEncoder();

function openStream(): Response {
  let own: ReadableStreamDefaultController<Uint8Array>;
  const body = new ReadableStream<Uint8Array>({
    start(stream) {
      streams.add(own = stream);
      stream.enqueue(encoder.encode(": started\n\n"));
    },
    cancel: () => void streams.delete(own),
  });
  return new Response(body, { headers: { "content-type": "text/event-stream" } });
}

function count(type: string, key: string): object {
  const answer = { type: "counted", total: (totals.get(key) ?? 0) + (type === "get" ? 0 : 1) };
  totals.set(key, answer.total);
  if (type === "announce") {
    const event = encoder.encode(`data: ${JSON.stringify(answer)}\n\n`);
    for (const stream of streams) stream.enqueue(event);
  }
  return answer;
}

Deno.serve({ hostname: "127.0.0.1", port: Number(port) }, async (request) => {
  if (request.method === "GET") return openStream();
  const type = request.url.slice(request.url.lastIndexOf("/") + 1);
  const { key } = await request.json();
  return Response.json(client === undefined ? count(type, key) : await client.ask({ type, key }));
});
