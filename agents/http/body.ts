// Reads the body of a request to a gateway, which is a JSON object.

import { isWithinDepth, messageDepthMax } from "../../core/data/data.ts";
import type { HttpRequest } from "../../core/contract/devices.ts";
import { messageOf } from "../../core/error.ts";
import { readJsonInput } from "../../core/json_input.ts";
import { quote } from "../../core/text/wording.ts";
import { errorAnswer, type GatewayAnswer } from "./answer.ts";

/** The fields of a body, or the answer that refuses it. */
export type ParsedBody =
  | { readonly fields: Record<string, unknown>; readonly refusal?: undefined }
  | { readonly refusal: GatewayAnswer };

/** @param invalid Further fields for the answer to a body that is no JSON object. */
export function readBody({ headers, body }: HttpRequest, invalid?: object): ParsedBody {
  // HTML forms cannot send this type, so a page cannot get past this check without a preflight request.
  const type = headers["content-type"] ?? "";
  if (!/^application\/json *(;|$)/i.test(type)) {
    return refuse(415, `The Content-Type is ${quote(type)}, expected application/json`);
  }
  let value: unknown;
  try {
    value = readJsonInput(body);
  } catch (error) {
    return refuse(400, `The body is not valid JSON: ${messageOf(error)}`, invalid);
  }
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    const found = value === null ? "null" : Array.isArray(value) ? "an array" : `a ${typeof value}`;
    return refuse(400, `The body is ${found}, expected a JSON object`, invalid);
  }
  // Each level has two brackets.
  if (body.length > 2 * messageDepthMax && !isWithinDepth(value, messageDepthMax)) {
    return refuse(400, `The body is nested deeper than ${messageDepthMax} levels`, invalid);
  }
  return { fields: value as Record<string, unknown> };
}

function refuse(status: number, error: string, more?: object): ParsedBody {
  return { refusal: errorAnswer(status, error, true, more) };
}
