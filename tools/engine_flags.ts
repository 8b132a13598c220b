// Prints Deno's argument with Ovid's flags for V8, for `deno install` and the tasks in deno.json.

import { sourceFlags } from "../core/engine_flags.ts";

console.log(sourceFlags);
