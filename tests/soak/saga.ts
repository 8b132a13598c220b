// Kills the boxes of examples/workflows/saga in turn, and once all of them, while trips are booked and cancelled at an
// agency that fails a tenth of its calls. Halfway the boxes get new code. Each trip must end booked or fully undone.
//
//   deno run -A tests/soak/saga.ts         5,000 trips and 50 kills
//   deno run -A tests/soak/saga.ts 200 8   200 trips and 8 kills
//
// Exit codes: 0 all was well, 1 something was not.

import { assert, assertEquals } from "@std/assert";
import { AgentClient } from "../../client/agent_client.ts";
import { seededRandom } from "../../core/random.ts";
import { bookedParts, type Bookings, serve } from "../../examples/workflows/saga/agency.ts";
import type trip from "../../examples/workflows/saga/trip.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

/** It fails before or after it has acted. */
function serveAgency(bookings: Bookings) {
  const random = seededRandom(1n);
  const down = () => new Response("down", { status: 503 });
  return Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {}, onError: down },
    async (request) => {
      const response = random() < 0.05 ? down() : await serve(bookings, request);
      return random() < 0.05 ? down() : response;
    },
  );
}

/** New runs take one more step, and say so in their output. */
function upgrade(file: string): void {
  const code = Deno.readTextFileSync(file).replace('type: "trip",', "$& version: 2,")
    .replace("try {", "if (flow.version > 1) yield* flow.sleep(1);\n$&")
    .replace("return bookings;", 'return flow.version > 1 ? [...bookings, "new"] : bookings;');
  Deno.writeTextFileSync(file, code);
}

export async function surviveTrips(count: number, kills: number, say = (_progress: string) => {}) {
  await using site = new RealBoxes({ boxes: [], supervised: true });
  const workspace = site.workspace.copy("examples", "workflows", "saga");
  const file = workspace.file("grid.json");
  const boxes: string[] = JSON.parse(Deno.readTextFileSync(file)).agents.trips.boxes;
  const bookings: Bookings = new Map();
  site.env = { AGENCY_URL: `http://127.0.0.1:${site.adopt(serveAgency(bookings)).addr.port}` };
  await Promise.all(boxes.map((box) => site.startBox(box, "--new").up()));
  const trips = site.adopt(
    new AgentClient<typeof trip>({ agent: "trips", boxes, deadlineMs: 300_000 }),
  );
  const keys = Array.from({ length: count }, (_, number) => `trip ${number}`);
  for (let turn = 0; turn <= kills; turn++) {
    // These are under way when the box dies.
    const batch = keys.filter((_, number) => number % (kills + 1) === turn);
    await Promise.all(batch.map(async (key, at) => {
      await trips.ask({ type: "start", key, input: { nights: 1 + (7 * at + turn) % 25 } });
      if (at % 10 === 9) await trips.ask({ type: "cancel", key });
    }));
    if (turn === kills >> 1) upgrade(workspace.file("trip.ts"));
    await Promise.all(boxes.map(async (box, at) => {
      if (turn !== kills >> 2 && at !== turn % boxes.length) return;
      await site.kill(box);
      await site.startBox(box).up();
    }));
    say(`kill ${turn + 1} of ${kills + 1}`);
  }
  const ends: Record<string, number> = { done: 0, failed: 0, cancelled: 0, byNewCode: 0 };
  for (const key of keys) {
    const { status, output } = await trips.ask({ type: "result", key });
    assert(status in ends, `${key} is ${status}`);
    assertEquals(
      bookedParts(bookings, key).length,
      status === "done" ? 3 : 0,
      `${key} is ${status}`,
    );
    ends[status]++;
    if (output?.includes("new")) ends.byNewCode++;
  }
  assert(ends.byNewCode > 0 && ends.byNewCode < ends.done && ends.failed > 0, JSON.stringify(ends));
  return ends;
}

if (import.meta.main) {
  const [count = 5000, kills = 50] = Deno.args.map(Number);
  const ends = await surviveTrips(count, kills, console.error);
  console.log(
    `${kills} kills, one of all boxes and an upgrade: each of ${count} trips is booked or undone`,
    ends,
  );
}
