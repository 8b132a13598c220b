// The notebook with `keyedBy`.

import { notebook } from "./notebook.ts";

export default notebook(true);
