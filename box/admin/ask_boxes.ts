// Asks running boxes which version of the grid they run, and whether it has the box that asks. A link between boxes could
// not do that: only one of two boxes dials, and only boxes of the same grid link.

import { ClientLink } from "../../client/link.ts";
import { agentId, type BoxId } from "../../core/id.ts";
import { startTimer, stopTimer } from "../../transport/timer.ts";
import type { Transport } from "../../transport/transport.ts";
import { type Testimony, testimonyOf } from "./change/starting_point.ts";

/** How long another box may take to answer. Mostly it answers at once, or nothing listens there. */
const answerMsMax = 1000;

/** How many boxes are asked. They are spread over the list, in which new ones mostly stand together. */
export const askedMax = 8;

/** How one box reaches the others as a client. */
export interface Asker {
  readonly self: BoxId;
  /** Whether it knows of a change. A box whose grid lacks it then asks back. */
  readonly isChanged?: boolean;
  readonly transport: Transport;
  readonly addressOf: (box: BoxId) => string;
}

export async function askBoxes(boxes: readonly BoxId[], asker: Asker): Promise<Testimony[]> {
  const step = Math.ceil(boxes.length / askedMax);
  const asked = boxes.filter((_, index) => index % step === 0);
  const addresses = [asker.self, ...boxes].map(asker.addressOf);
  return (await Promise.all(asked.map((box) => askBox(box, asker, addresses)))).flat();
}

async function askBox(box: BoxId, asker: Asker, boxes: readonly string[]): Promise<Testimony[]> {
  const answered = Promise.withResolvers<Testimony[]>();
  const link = new ClientLink({
    transport: asker.transport,
    address: asker.addressOf(box),
    boxes,
    client: agentId(`start-${crypto.randomUUID()}`),
    hello: { starts: asker.self, isChanged: asker.isChanged ?? false },
    random: Math.random,
    receive() {},
    up: (name, hello) => answered.resolve(name === box ? [testimonyOf(box, hello)] : []),
    down: () => answered.resolve([]),
  });
  const timer = startTimer(answerMsMax, () => answered.resolve([]));
  const answer = await answered.promise;
  stopTimer(timer);
  await link.close();
  return answer;
}
