// Previews or writes the correction of an entity for the page of `ovid watch`.

import type { AgentClient } from "../../client/agent_client.ts";
import type { Json } from "../../core/data/data.ts";
import { messageOf } from "../../core/error.ts";
import type { WatchAnswers } from "../../web/watch/protocol.ts";
import type { WatchQuestion } from "../../web/watch/question.ts";
import { userName } from "../shell/user_name.ts";
import { parseFields, previewCorrection, writeCorrection } from "./correction.ts";

/** @throws {Error} if the correction is refused, or the entity has changed since its preview. */
export async function correctFromPage(
  client: AgentClient,
  question: WatchQuestion & { type: "preview" | "correct" },
): Promise<WatchAnswers["preview" | "correct"]> {
  const { key } = question;
  let set: Json;
  try {
    set = parseFields(question.set);
  } catch (cause) {
    throw new TypeError(`Cannot read the fields, ${messageOf(cause)}`, { cause });
  }
  if (question.type === "preview") {
    return await previewCorrection((type, fields) => client.inspect(type, fields), key, set);
  }
  const { stamp, idempotencyKey } = question;
  await writeCorrection(
    (type, fields) => client.inspect(type, fields, { idempotencyKey }),
    { key, set, stamp, by: userName() },
  );
  return {};
}
