// A scenario in a file, for `ovid sim FILE`: its store executes a put again when the request is repeated.

import { kvsCanaries } from "../canaries/kvs.ts";

export default kvsCanaries[0]?.scenario;
