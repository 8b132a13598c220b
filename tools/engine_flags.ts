// Prints the argument that `deno install` needs to give V8 the flags of Ovid's other commands.

import { sourceFlags } from "../core/engine_flags.ts";

console.log(sourceFlags);
