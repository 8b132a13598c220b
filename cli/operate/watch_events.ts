// The messages and states of a grid, for the page of `ovid watch`. Boxes are traced only while a page reads them.

import { processSpace } from "../../box/telemetry/tracing.ts";
import type { Told } from "../../web/viewer/live.ts";
import { readTraced } from "./trace.ts";
import type { BoxSupervisor } from "./watch_supervisor.ts";
import { OperatorLink } from "../../admin/operator_link.ts";
import type { GridAccess } from "../grid/access.ts";

/** How much may wait for a page, in bytes. A page that reads too slowly is disconnected, and begins anew. */
const waitingBytesMax = 16 << 20;

/** What happens in a grid, as server-sent events, until the page is closed. */
export function follow(
  { grid, transport, addressOf }: GridAccess,
  supervisor: BoxSupervisor,
): ReadableStream<Uint8Array> {
  const encoder = new TextEncoder();
  const closing = new AsyncDisposableStack();
  const begin = (controller: ReadableStreamDefaultController<Uint8Array>) => {
    const tell = (told: Told) => {
      if (closing.disposed) return;
      controller.enqueue(encoder.encode(`data: ${JSON.stringify(told)}\n\n`));
      // Writing to a page that is gone cancels the stream at once.
      if (closing.disposed || (controller.desiredSize ?? 0) > 0) return;
      controller.close();
      closing.disposeAsync();
    };
    closing.use(supervisor.follow(tell));
    for (const box of grid.boxes) {
      const link = new OperatorLink("trace", {
        transport,
        address: addressOf(box),
        boxes: grid.boxes.map(addressOf),
        hello: { trace: {}, states: true },
        up: () => tell({ kind: "up", box, at: Date.now() }),
        down(why) {
          // The page is gone, not the box, which other pages may still control.
          if (closing.disposed) return;
          supervisor.gone(box);
          tell({ kind: "down", box, at: Date.now(), why });
        },
        receive(message) {
          const { type, agent, state, own, process, space } = message;
          const traced = readTraced(message);
          if (traced !== undefined) return tell({ at: Date.now(), ...traced, box });
          if (type === "trace_box" && typeof process === "number" && space === processSpace()) {
            supervisor.came(box, process);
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
