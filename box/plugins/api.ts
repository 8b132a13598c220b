// What a sandboxed plugin may import from Ovid: everything needed to define agents. Scenarios, boxes and clients are for
// programs, which are not sandboxed.

import { NonRetryableError } from "../../core/contract/activity.ts";
import { RetryAfterError } from "../../core/contract/retry_after.ts";
import { defineService } from "../../core/config/composite.ts";
import { copyData, copyJson, decodeData, encodeData } from "../../core/data/data.ts";
import { defineAgent, isAgentDefinition } from "../../core/definitions/define.ts";
import { OvidError } from "../../core/error.ts";
import { agentId, compareBytes, isToken, virtualId } from "../../core/id.ts";
import { deriveSeed, parseSeed, randomInteger, seededRandom, seedMax } from "../../core/random.ts";
import { describeIssues, toJsonSchema, validate } from "../../core/schema/schema.ts";
import { oneLine, portMax, text } from "../../core/contract/text.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { CancelledError, StepFailedError } from "../../core/workflow/flow.ts";
import { historyOf } from "../../core/workflow/views.ts";

/** The key of the global in which a sandbox keeps the host's modules, by name. */
export const hostModules = "ovid.modules";

// `ovid` has these too, as deprecated names.
const dataAndSchemas = {
  compareBytes,
  copyData,
  copyJson,
  decodeData,
  deriveSeed,
  describeIssues,
  encodeData,
  isAgentDefinition,
  isToken,
  oneLine,
  OvidError,
  parseSeed,
  portMax,
  seededRandom,
  seedMax,
  toJsonSchema,
  validate,
};

/** The exports of Ovid's modules in a sandbox, by the name of the module. */
export const pluginApi: { readonly [module: string]: { readonly [name: string]: unknown } } = {
  "ovid": {
    agentId,
    CancelledError,
    defineAgent,
    defineWorkflow,
    historyOf,
    NonRetryableError,
    randomInteger,
    RetryAfterError,
    StepFailedError,
    text,
    virtualId,
    ...dataAndSchemas,
  },
  "ovid/grid": { ...dataAndSchemas, defineService },
};
