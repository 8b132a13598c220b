// A deployment whose paths and addresses need escaping, for the tests of `ovid export`.

import type { ExportedGrid } from "../../cli/export/deployment.ts";
import { assignVolumes } from "../../cli/export/volumes.ts";
import { parseGrid } from "../../core/config/parse.ts";

const file = '/srv/a "b" $HOME 100%/grid.json';
const { grid } = parseGrid(
  JSON.stringify({
    agents: { a: { type: "chat", box: "127.0.0.1:5000" }, b: { type: "chat", box: "[::1]:5001" } },
    security: { ca: "keys/ca.crt", cert: "keys/{name}.crt", key: "keys/{name}.key" },
  }),
  file,
);
if (grid === undefined) throw new Error("Cannot make a grid");

export const deployment: ExportedGrid = {
  name: "a-b-home-100",
  grid,
  files: new Map([[file, "{}"]]),
  volumes: assignVolumes("compose", grid.boxes, new Map()),
  ...{ terminals: [], image: "ovid", needsInit: true, isInsecure: false },
};
