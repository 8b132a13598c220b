// The notebook without `keyedBy`.

import { notebook } from "./notebook.ts";

export default notebook(false);
