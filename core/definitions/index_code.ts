// Predicts from the source of `index`, `search` and `upgrade` which fields of the index a deploy changes, so that lists of
// the other fields need not wait. The text of `search` counts as one more field. An `index` that it cannot take apart counts
// for all fields. What the source does not show is found when the entities are compared with the index
// (../host/store/index_sweep.ts).

import type { AgentDefinition, Surroundings } from "../contract/definition.ts";
import { indexSourceOf, isOwnIndex } from "../contract/index_fields.ts";
import { searchField } from "../contract/search_text.ts";
import { digestOf } from "../data/digest.ts";
import {
  isName,
  openerOf,
  splitFunction,
  splitTokens,
  type Tokens,
  tokensOf,
  withoutFormatting,
} from "../text/tokens.ts";

/** Stands for all fields. */
export const anyField = "*";

/** What a store remembers of the code that has made its index. */
export interface IndexCode {
  readonly version: number;
  readonly sortable: readonly string[];
  /** A digest of the source of each field, of {@linkcode anyField}, and of {@linkcode searchField}. */
  readonly fields: ReadonlyMap<string, number>;
  /** See `Derived.surroundings`. */
  readonly surroundings?: Readonly<Record<keyof Surroundings, number>> | undefined;
  /** For each field of the state, a digest of its default and of those within it. */
  readonly defaults?: ReadonlyMap<string, number>;
}

/** The code that computes one field. */
interface FieldCode {
  readonly source: Tokens;
  /** The parameters of its function. */
  readonly parameters: Tokens;
  /** The names whose meaning the source of its function settles. */
  readonly known: ReadonlySet<string>;
}

/** The names that mean the same in all code. */
const builtIn = ("const let var return if else for of in new typeof instanceof void function " +
  "true false null undefined Infinity Array BigInt Boolean Date JSON Map Math Number Object Set String")
  .split(" ");

/** The names of the language whose results may depend on the time zone or the locale. */
const localName =
  /^(Date|Intl|\w*[lL]ocale\w*|to(Date|Time)?String|[gs]et(FullYear|Month|Date|Day|Hours|Minutes|TimezoneOffset))$/;

/** @param before What the store has, which saves work if the surroundings are the same. */
export function indexCodeOf(definition: AgentDefinition, before?: IndexCode): IndexCode {
  const { version, sortable = [] } = definition;
  const codes = fieldCodesOf(definition);
  return {
    version,
    sortable: [...sortable],
    fields: new Map(Array.from(codes, ([field, { source }]) => [field, digestOfSource(source)])),
    surroundings: surroundingsOf(definition, before),
    defaults: defaultsOf(definition),
  };
}

function fieldCodesOf(definition: AgentDefinition): Map<string, FieldCode> {
  const codes = new Map<string, FieldCode>();
  const index = tokensOf(indexSourceOf(definition));
  const shared = {
    parameters: splitFunction(index).parameters,
    known: new Set([...builtIn, ...readsInput(definition) ? [] : declaredIn(index)]),
  };
  for (const [field, source] of sourcesOf(index)) codes.set(field, { source, ...shared });
  if (definition.search === undefined) return codes;
  const search = tokensOf(String(definition.search));
  const { parameters, body } = splitFunction(search);
  const known = new Set([...builtIn, ...declaredIn(search)]);
  return codes.set(searchField, { source: [...parameters, ";", ...body], parameters, known });
}

const digestOfSource = (source: Tokens): number => digestOf(withoutFormatting(source));

function surroundingsOf(
  { derived: { surroundings: now } = {} }: AgentDefinition,
  before: IndexCode | undefined,
): IndexCode["surroundings"] {
  const known = before?.surroundings;
  if (now === undefined) return known;
  return { ...now, essence: now.exact === known?.exact ? known.essence : now.essence() };
}

function defaultsOf({ derived: { updates } = {} }: AgentDefinition): Map<string, number> {
  return new Map(Array.from(updates?.defaults() ?? [], ([name, all]) => [name, digestOf(all)]));
}

/** Whether the argument of `index` comes from a workflow's input schema, which a deploy may change. */
const readsInput = ({ derived }: AgentDefinition): boolean =>
  derived?.inputIndexSource !== undefined;

/** Whether `index` or `search` uses a function, a constant or a schema from outside itself. */
export function usesOuterNames(definition: AgentDefinition): boolean {
  if (definition.index === undefined || isOwnIndex(definition)) return false;
  return readsInput(definition) || functionsOf(definition).some((each) => hasFreeNames(each, []));
}

/** Whether `index` or `search` itself may use the time zone or the locale. */
export function usesLocale(definition: AgentDefinition): boolean {
  return !isOwnIndex(definition) && functionsOf(definition).some(hasLocalName);
}

/** The source of `index`, and of `search` if the agent has it. */
function functionsOf(definition: AgentDefinition): Tokens[] {
  const index = tokensOf(indexSourceOf(definition));
  return definition.search === undefined ? [index] : [index, tokensOf(String(definition.search))];
}

/** Whether the result of a function may depend on more than its source and its arguments. */
export function dependsOnSurroundings(source: string): boolean {
  const tokens = tokensOf(source);
  return hasFreeNames(tokens, []) || hasLocalName(tokens);
}

const hasLocalName = (tokens: Tokens): boolean => tokens.some((token) => localName.test(token));

/** All fields that the source of an `index` can return; undefined unless it returns one object literal that names them all. */
export function literalFieldsOf(source: string): string[] | undefined {
  const sources = sourcesOf(tokensOf(source));
  if (sources.get(anyField)?.length !== 0) return undefined;
  return [...sources.keys()].filter((field) => field !== anyField && field !== "");
}

/** The fields that may have other values under this definition than under the code before. */
export function changedFields(
  before: IndexCode | undefined,
  definition: AgentDefinition,
): string[] {
  if (before === undefined || definition.index === undefined) return [anyField];
  const codes = fieldCodesOf(definition);
  const isNewVersion = before.version !== definition.version;
  // A step may write any field. The `upgrade` of a workflow is Ovid's own, and has no steps.
  if (definition.derived?.upgradeSteps?.some((to) => to > before.version)) return [anyField];
  const written = new Set<string>();
  const defaults = defaultsOf(definition);
  const surroundings = surroundingsOf(definition, before);
  const redefaulted = [...defaults.keys(), ...before.defaults?.keys() ?? []]
    .filter((name) => (before.defaults ?? defaults).get(name) !== defaults.get(name));
  for (const name of redefaulted) written.add(name);
  const hasMoved = surroundings?.locale !== (before.surroundings ?? surroundings)?.locale;
  const isEdited = isNewVersion || hasMoved || redefaulted.length > 0 ||
    surroundings?.essence !== before.surroundings?.essence;
  return [...new Set([...codes.keys(), ...before.fields.keys()])].filter((field) => {
    const code = codes.get(field);
    if (code === undefined) return true;
    const { source, parameters, known } = code;
    // Until format 8, a digest included the formatting.
    const stored = before.fields.get(field);
    if (stored !== digestOfSource(source) && stored !== digestOf(source)) return true;
    return (isEdited && variablesIn(source).some((name) => !known.has(name))) ||
      (hasMoved && hasLocalName(source)) ||
      (redefaulted.length > 0 && usesWholeState(source, parameters)) ||
      source.some((token) => written.has(unquoted(token)));
  });
}

/** Whether a field's source uses the state, or the rest of it, other than by naming a property. */
function usesWholeState(source: Tokens, parameters: Tokens): boolean {
  const whole = parameters[0] === "{" ? parameters[parameters.indexOf("...") + 1] : parameters[0];
  const uses = source.filter((token, at) =>
    token === whole && source[at - 1] !== "." && source[at + 1] !== "." && source[at + 1] !== "?"
  );
  // One of them declares the parameter.
  return isName(whole ?? "") && uses.length > 1;
}

/** For each field of the object that a function returns: its expression, and the parameters and statements that this uses. */
function sourcesOf(tokens: Tokens): Map<string, Tokens> {
  const { parameters, body } = splitFunction(tokens);
  const end = body.length - (body.at(-2) === ";" ? 3 : 2);
  const start = body[end] === "}" ? openerOf(body, end) : 0;
  const isLiteral = body[0] === "(" ? start === 1 : body[start - 1] === "return";
  if (!isLiteral) return new Map([[anyField, [...parameters, ";", ...body]]]);
  const statements = splitTokens(body.slice(1, start - 1), ";");
  const bindings = parameters[0] === "{" && parameters.at(-1) === "}"
    ? splitTokens(parameters.slice(1, -1), ",").map((each) => ["{", ...each, "}"])
    : [parameters];
  const shared = statements.filter((each) => each.includes("return")).flat();
  const expressions = new Map<string, Tokens>([[anyField, shared]]);
  for (const property of splitTokens(body.slice(start + 1, end), ",")) {
    const [name = "", colon] = property;
    if (colon === undefined) expressions.set(name, property);
    else if (colon === ":") expressions.set(unquoted(name), property.slice(2));
    else shared.push(...property, ";");
  }
  const context = [...bindings, ...statements];
  return new Map(Array.from(expressions, ([field, own]) => [field, withUsed(own, context)]));
}

/** An expression, followed by the pieces that share a variable with it, directly or through each other. */
function withUsed(expression: Tokens, pieces: readonly Tokens[]): Tokens {
  const names = variablesIn(expression).filter((name) => !builtIn.includes(name));
  const used = pieces.find((piece) => variablesIn(piece).some((name) => names.includes(name)));
  if (used === undefined) return expression;
  return withUsed([...expression, ";", ...used], pieces.filter((piece) => piece !== used));
}

/** Whether a function uses a name that it does not declare, other than those of the language and `known`. */
export function hasFreeNames(tokens: Tokens, known: readonly string[]): boolean {
  const own = new Set([...builtIn, ...known, ...declaredIn(tokens)]);
  const { parameters, body } = splitFunction(tokens);
  return variablesIn([...parameters, ...body]).some((name) => !own.has(name));
}

/** The names that are no properties. */
function variablesIn(tokens: Tokens): string[] {
  return tokens.filter((token, at) =>
    isName(token) && tokens[at - 1] !== "." && !(beginsEntry(tokens, at) && tokens[at + 1] === ":")
  );
}

/** The parameters and the variables of a function, and of the arrow functions in it. */
export function declaredIn(tokens: Tokens): string[] {
  return boundIn(splitFunction(tokens).parameters).concat(tokens.flatMap((token, at) => {
    if (token !== "=>" && token !== "=" && token !== "of") return [];
    return boundIn(tokens.slice(openerOf(tokens, at - 1), at));
  }));
}

/** The names that a pattern binds, without those in its default values. */
function boundIn(pattern: Tokens): string[] {
  const isDefault = (at: number): boolean => {
    for (let before = at - 1; before >= 0; before = openerOf(pattern, before) - 1) {
      if (pattern[before] === "=") return true;
      if (pattern[before] === ",") return false;
    }
    return false;
  };
  return variablesIn(pattern.filter((token, at) => !isName(token) || !isDefault(at)));
}

const beginsEntry = (tokens: Tokens, at: number): boolean =>
  tokens[at - 1] === "{" || tokens[at - 1] === ",";

const unquoted = (token: string): string => /^["']/.test(token) ? token.slice(1, -1) : token;
