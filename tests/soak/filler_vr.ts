// A plugin for large_transfer.ts.

import { makeVrReplica } from "ovid/replicate";
import { machines } from "./filler.ts";

export default makeVrReplica({ machines });
