// Streams the messages and states of a grid to the page of `ovid watch`. Boxes are traced only
// while a page reads the stream.

import { isHere } from "../../core/config/address.ts";
import { isOnThisMachine, processSpace } from "../../box/telemetry/tracing.ts";
import type { LiveEvent } from "../../web/viewer/live.ts";
import type { BoxControl } from "../../web/watch/protocol.ts";
import { readTraced } from "./trace.ts";
import type { BoxSupervisor } from "./watch_supervisor.ts";
import { OperatorLink } from "../../admin/operator_link.ts";
import type { GridAccess } from "../grid/access.ts";

/** How many bytes may be queued for a page. A slower page is disconnected, and reconnects. */
const waitingBytesMax = 16 << 20;

/** What happens in a grid, as server-sent events, until the page is closed. */
export function follow(
  { grid, transport, addressOf }: GridAccess,
  supervisor: BoxSupervisor,
): ReadableStream<Uint8Array> {
  const encoder = new TextEncoder();
  const closing = new AsyncDisposableStack();
  const begin = (controller: ReadableStreamDefaultController<Uint8Array>) => {
    const tell = (told: LiveEvent | BoxControl) => {
      if (closing.disposed) return;
      controller.enqueue(encoder.encode(`data: ${JSON.stringify(told)}\n\n`));
      // If the page has disconnected, `enqueue` has just cancelled the stream.
      if (closing.disposed || (controller.desiredSize ?? 0) > 0) return;
      controller.close();
      closing.disposeAsync();
    };
    closing.use(supervisor.follow(tell));
    for (const box of grid.boxes) {
      // Only the address tells where a box is until it answers.
      const address = addressOf(box);
      tell({
        kind: "control",
        box,
        isHere: isHere(`tcp://${address}`) || isOnThisMachine(address),
      });
      const link = new OperatorLink("trace", {
        transport,
        address,
        boxes: grid.boxes.map(addressOf),
        hello: { trace: {}, states: true },
        up: () => tell({ kind: "up", box, at: Date.now() }),
        down(why) {
          // The page has closed this link. The box is still up, and other pages may control it.
          if (closing.disposed) return;
          supervisor.forgetProcess(box);
          tell({ kind: "down", box, at: Date.now(), why });
        },
        receive(message) {
          const { type, agent, state, own, process, space } = message;
          const traced = readTraced(message);
          if (traced !== undefined) return tell({ at: Date.now(), ...traced, box });
          if (type === "trace_box" && typeof process === "number") {
            const isHere = space === processSpace();
            if (isHere) supervisor.recordProcess(box, process);
            tell({ kind: "control", box, isHere });
          }
          if (type !== "trace_state" || typeof agent !== "string") return;
          const states = { state: String(state), own: typeof own === "string" ? own : undefined };
          tell({ kind: "state", box, at: Date.now(), agent, ...states });
        },
      });
      closing.use(link);
    }
  };
  return new ReadableStream({
    start: begin,
    cancel: () => closing.disposeAsync(),
  }, new ByteLengthQueuingStrategy({ highWaterMark: waitingBytesMax }));
}
