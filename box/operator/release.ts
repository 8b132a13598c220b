// The last step of `ovid release`: the box records that the hold of its restore is over, so that it
// does not hold the agents that come later.

import { messageOf } from "../../core/error.ts";
import type { RestoreOrigin } from "../journal/origin.ts";
import type { OperatorService } from "./service.ts";

/** Answers each message with `released`, which has a `problem` if the disk has failed. */
export function releaseService(origin: RestoreOrigin): OperatorService {
  return (send) => ({
    hear() {
      try {
        origin.markReleased();
        send({ type: "released" });
      } catch (error) {
        send({ type: "released", problem: messageOf(error) });
      }
    },
    close() {},
  });
}
