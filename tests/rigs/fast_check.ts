// fast-check with the seed of this run. A lint rule keeps tests from importing the library itself.

import fc from "fast-check";
import { testSeed } from "./seed.ts";

fc.configureGlobal({ seed: testSeed });

export { fc };
