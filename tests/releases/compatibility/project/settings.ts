// The agent of tickets.ts, without `keyedBy`.

import { defineAgent } from "ovid";
import { parts } from "./tickets.ts";

export default defineAgent({ ...parts, type: "settings" });
