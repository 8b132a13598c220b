// A plugin for large_transfer.ts.

import { makePaxosMember } from "ovid/replicate";
import { machines } from "./filler.ts";

export default makePaxosMember({ machines });
