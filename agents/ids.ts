// Ids in the attrs of agents. GoOvid's grids have numbers, others may have any token, and both become ids.

import { z } from "zod";
import { type AgentId, agentId, isToken, type VirtualId, virtualId } from "../core/id.ts";

const want = { error: "expected a whole number from 0 or a word without white space" };

/** The schema of a virtual destination in attrs: `200` and `"200"` are the same. */
export const virtualIdAttr = z
  .union([z.int(want).nonnegative(want), z.string(want).refine(isToken, want)], want)
  .transform((id): VirtualId => virtualId(String(id)));

/** The id of an agent of the grid, as a number or a word. */
export const agentIdAttr = z
  .union([z.int().nonnegative(), z.string().refine(isToken)], {
    error: "expected the id of an agent",
  })
  .transform((id): AgentId => agentId(String(id)));
