// The answer to start/lost_disk.ts of a box that starts with an empty disk. Without it, the boxes of a new grid would all wait
// for each other's status.

import type { Connection } from "../transport/transport.ts";
import { formatFrame, wireVersion } from "../transport/wire.ts";

export const nothingHeard = "it starts with an empty disk";

export function sayNothingHeard(to: Connection): void {
  const line = formatFrame(
    { kind: "hello", hello: { ovid: wireVersion, refused: nothingHeard } },
    "grid",
  );
  const close = () => to.close();
  to.write(new TextEncoder().encode(`${line}\n`)).then(close, close);
}
