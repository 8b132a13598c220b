// Reads the tokens of gateways from the environment. Only the running gateway gets the value: versions of the grid are
// stored, compared and sent to other boxes as they were written.

import { fieldsOf } from "../core/data/record.ts";
import { isAnyGateway, tokenForm } from "../core/grid/gateway.ts";
import type { Grid } from "../core/grid/grid.ts";
import type { BoxId } from "../core/id.ts";
import { gridError } from "./error.ts";
import type { RunnableGrid } from "./load.ts";
import { listAsSecrets } from "../transport/redaction.ts";

/**
 * The grid with a value for each `"token": { "env": NAME }` on one box, or on all.
 *
 * @throws {OvidError} `start.failed` if a variable has no token.
 */
export function withTokens(
  { grid, definitions }: Pick<RunnableGrid, "grid" | "definitions">,
  box?: BoxId,
): Grid {
  const filled = [...grid.agents].flatMap(([id, entry]) => {
    const { env } = fieldsOf(entry.attrs.token);
    if (typeof env !== "string" || (box !== undefined && entry.box !== box)) return [];
    if (!isAnyGateway(definitions.get(entry.type))) return [];
    listAsSecrets([env]);
    const token = Deno.env.get(env) ?? "";
    if (tokenForm.pattern.test(token)) {
      return [[id, { ...entry, attrs: { ...entry.attrs, token } }] as const];
    }
    const found = token === "" ? "is not set" : "has no valid token";
    throw gridError(
      "start.failed",
      `Cannot start gateway ${id}: the environment variable ${env} ${found}, expected ${tokenForm.words}`,
    );
  });
  return filled.length === 0 ? grid : { ...grid, agents: new Map([...grid.agents, ...filled]) };
}
