// How an agent takes each type of message: by which handler, and what its schema makes of the message first.

import { Interruption, timeLimits } from "../../contract/time_limit.ts";
import type { AnyMessage } from "../../contract/agent.ts";
import { fieldsOf } from "../../data/record.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import { entityKeyOf, validateEntityKey } from "../../definitions/entities.ts";
import { eventProtocol, subscribeType } from "../../messages/events.ts";
import { failureSchema, failureType, type Invalid } from "../../messages/failure.ts";
import type { Handler, Intake, Step } from "../step.ts";
import { roleOf, wholeType } from "../../grid/parts.ts";
import { isBounded, type QuickCheck, quickCheck } from "../../schema/quick_check.ts";
import { anything, describeIssues, issuePath, type Schema } from "../../schema/schema.ts";
import {
  optionsOf,
  receiptType,
  requestField,
  requestTagOf,
  withoutTags,
} from "../../contract/tags.ts";
import { withinRoom } from "./new_data.ts";
import { takeSubscription } from "../subscriber_table.ts";
import { guarded } from "../requests/requests.ts";
import { isInspection, validateInspection } from "../../messages/inspection.ts";
import { takeInspection } from "../inspect/handler.ts";
import { answerBodyFor, bodyFor, dropFromMessage, ownFields } from "../../schema/fields/message.ts";
import { dropFromObject, inputNodeOf, parseBy } from "../../schema/fields/unknown.ts";
import { noteUnknownField, warnsOfUnknownFields } from "../unknown_fields.ts";

/** The running agent. */
interface Owner {
  readonly entry: { readonly id: string };
  readonly definition: AgentDefinition;
  lengthOfEntity(key: string): number;
}

/** The intakes of one agent, each made when it is first needed. */
export class Intakes {
  readonly #owner: Owner;
  readonly #known = new Map<string, Intake>();
  #lastType: string | undefined;
  #last: Intake | undefined;

  constructor(owner: Owner) {
    this.#owner = owner;
  }

  /** Undefined for a type that the agent does not take. */
  of(type: string): Intake | undefined {
    if (type !== this.#lastType) {
      this.#last = this.#known.get(type) ?? this.#make(type);
      this.#lastType = type;
    }
    return this.#last;
  }

  #make(type: string): Intake | undefined {
    const { definition } = this.#owner;
    if (isInspection(type) && (roleOf(definition.type) ?? "proxy") === "proxy") {
      const handler = definition["~forHost"] ?? takeInspection;
      return {
        handler,
        quick: () => false,
        read: (message) => validateInspection(message) ?? handler,
      };
    }
    const [own, schema] = takerOf(definition, type);
    if (own === undefined || schema === undefined) {
      const relay = definition["~relay"];
      return relay && { handler: relay, quick: () => true, read: () => relay };
    }
    const intake = this.#intakeOf(type, own, schema);
    this.#known.set(type, intake);
    return intake;
  }

  #intakeOf(type: string, own: Handler, schema: Schema<unknown>): Intake {
    const { definition } = this.#owner;
    const keyedBy = keyFieldOf(definition, type);
    const isProxy = roleOf(definition.type) === "proxy";
    const isAnswer = Object.values(definition.asks ?? {}).includes(type);
    // Failures, receipts and subscriptions are Ovid's own.
    const unknownFields = Object.hasOwn(definition.on, type) ? definition.unknownFields : "keep";
    const rules = { unknownFields };
    const spared = keyedBy === undefined ? ownFields : [...ownFields, keyedBy];
    const warns = unknownFields === undefined && warnsOfUnknownFields(definition);
    const guard = (handler: Handler): Handler => {
      const admitted = withinRoom(definition, type, handler);
      return guarded(definition, type, warns ? noting(admitted, spared) : admitted);
    };
    const handler = guard(own);
    const read = (message: AnyMessage): Handler | Invalid => {
      const isTagged = message[requestField] !== undefined;
      if (isTagged && requestTagOf(message) === undefined) {
        return { why: `${requestField} is not the identity of a request` };
      }
      // Only the agent knows whether it has answered this request before, under another schema.
      if (isProxy && isTagged) return handler;
      const body = withoutTags(message);
      // An answer without a tag finds its question by `id`. A proxy does not know which messages are answers.
      const isPaired = (isAnswer || isProxy) && body === message;
      const shown = isPaired ? answerBodyFor(schema, body) : bodyFor(schema, body);
      const verdict = parseBy(rules, schema, shown);
      if (!verdict.ok) {
        const [first] = verdict.issues;
        return { why: describeIssues(verdict.issues), field: first && issuePath(first) };
      }
      const problem = keyedBy === undefined ? undefined : validateEntityKey(body, keyedBy);
      if (problem !== undefined) return { why: problem, field: keyedBy };
      if (isProxy || verdict.value === shown) return handler;
      const output = isPaired && body.id !== undefined
        ? { id: body.id, ...fieldsOf(verdict.value) }
        : verdict.value;
      // A request is known by what was sent, so that a new default does not make it another one.
      return guard((state, sent, ctx) =>
        own(state, withAddress(output, sent as AnyMessage, body, keyedBy), ctx)
      );
    };
    const isValid = quickCheck(schema);
    const fits: QuickCheck = unknownFields === "drop"
      ? withoutUnknown(isValid, schema, spared)
      : isValid;
    const quick: QuickCheck = keyedBy === undefined
      ? fits
      : (message) => fits(message) && validateEntityKey(message, keyedBy) === undefined;
    const intake = { handler, quick, read };
    return isBounded(isValid) || type.startsWith("ovid.") ? intake : this.#limited(intake, keyedBy);
  }

  /** An intake whose schema is under the agent's time limit, if it has one. */
  #limited(intake: Intake, keyedBy: string | undefined): Intake {
    const instance = this.#owner;
    const { type } = instance.definition;
    const role = roleOf(type);
    const whole = wholeType(type);
    if (timeLimits() === undefined || (role ?? "proxy") !== "proxy") return intake;
    const limitOf = () => timeLimits()?.ofAgent(instance.entry.id) ?? timeLimits()?.ofType(whole);
    const read = (message: AnyMessage): Handler | Invalid => {
      const limit = limitOf();
      // A proxy passes a request on without its schema.
      const isPassed = role === "proxy" && message[requestField] !== undefined;
      if (limit === undefined || isPassed) return intake.read(message);
      const key = keyedBy === undefined ? undefined : entityKeyOf(message[keyedBy]);
      const call = { kind: "schema", name: message.type, key, message, instance, isPure: true };
      try {
        return limit.run(
          call,
          () => intake.quick(message) ? intake.handler : intake.read(message),
          true,
        );
      } catch (error) {
        if (!(error instanceof Interruption)) throw error;
        return error.isFinal ? { why: error.message } : () => {};
      }
    };
    return {
      ...intake,
      quick: (message) => limitOf() === undefined && intake.quick(message),
      read,
    };
  }
}

/** A check that also refuses a message with unknown fields. */
function withoutUnknown(
  isValid: QuickCheck,
  schema: Schema<unknown>,
  spared: readonly string[],
): QuickCheck {
  const node = inputNodeOf(schema);
  const sparedWithId = [...spared, "id"];
  return (value) => {
    if (!isValid(value)) return false;
    const message = value as AnyMessage;
    // The `id` that Ovid has added to a question belongs to its tag.
    const hasAddedId = message.id !== undefined && optionsOf(requestTagOf(message))?.addedId;
    const own = hasAddedId === true ? sparedWithId : spared;
    if (node.kind === "object") return dropFromObject(node, message, own) === message;
    return dropFromMessage(schema, message, own) === message;
  };
}

/** A handler that first notes an unknown field in its message. */
function noting(handler: Handler, spared: readonly string[]): Handler {
  return (state, message, context) => {
    const step = context as Step;
    noteUnknownField(step, step.from, message as AnyMessage, spared);
    return handler(state, message, step);
  };
}

/** The output of a schema, with the type, the entity and the tags as they were sent. */
function withAddress(
  output: unknown,
  sent: AnyMessage,
  body: AnyMessage,
  keyedBy: string | undefined,
): object {
  const isMoved = keyedBy !== undefined &&
    entityKeyOf(fieldsOf(output)[keyedBy]) !== entityKeyOf(sent[keyedBy]);
  const address = Object.entries(sent)
    .filter(([field]) =>
      field === "type" || (isMoved && field === keyedBy) || !Object.hasOwn(body, field)
    );
  return { ...fieldsOf(output), ...Object.fromEntries(address) };
}

/** The handler and the schema of a type of message. No protocol has failures, receipts and subscriptions. */
function takerOf(
  { on, protocol, "~failed": failed, "~forHost": forHost }: AgentDefinition,
  type: string,
): [Handler | undefined, Schema<unknown> | undefined] {
  if (type === failureType && failed !== undefined) return [failed, failureSchema];
  if (type === receiptType && failed !== undefined) return [failed, anything];
  if (type === subscribeType) return [forHost ?? takeSubscription, eventProtocol[type]];
  return [Object.hasOwn(on, type) ? on[type] : undefined, protocol[type]];
}

/** The field that a message of this type must have. An answer or a failure goes to the entity that has asked. */
function keyFieldOf(
  { keyedBy, asks = {}, on }: AgentDefinition,
  type: string,
): string | undefined {
  return Object.hasOwn(on, type) && !Object.values(asks).includes(type) ? keyedBy : undefined;
}
