// What the source of an `upgrade` shows. Its digests ignore what a formatter or a compiler changes, and the names of the
// parameter and of rest variables. Boxes store them, so a change here lets an unchanged function pass for a new one.

import { digestOf } from "../data/digest.ts";
import { declaredIn, hasFreeNames } from "../definitions/index_code.ts";
import { isName, openerOf, splitFunction, splitTokens, tokensOf } from "../text/tokens.ts";
import { type Tokens, withPlainNumbers } from "../text/tokens.ts";

export interface UpgradeSource {
  /** Of the whole function. */
  readonly digest: number;
  /** A digest of each calculation of a field from itself, such as `price: old.price * 100`. */
  readonly calculations: readonly number[];
  /** Whether it reads the version of the stored state. */
  readonly readsVersion: boolean;
  /** Whether it has a condition, by which it may tell versions apart. */
  readonly hasCondition: boolean;
  /** Whether it only returns the state, or a copy. */
  readonly isIdentity: boolean;
  /** Whether it uses code outside itself, which may have changed. */
  readonly hasHelpers: boolean;
}

const ignored = ["(", ")", "{", "}", ";", ",", "return"];
const stateName = "$state";

export function upgradeSourceOf(upgrade: unknown): UpgradeSource {
  const tokens = tokensOfFunction(upgrade);
  const { parameters, body: written } = splitFunction(tokens);
  const [state = [], version = []] = splitTokens(parameters, ",");
  const source = normalized([...state, "=>", ...written], state);
  const body = source.slice(source.indexOf("=>") + 1).filter((token) => !ignored.includes(token));
  const isUsed = (name: string): boolean =>
    written.some((token, at) => token === name && written[at - 1] !== ".");
  return {
    digest: digestOfTokens(source),
    calculations: calculationsIn(source).map(digestOfTokens),
    // A bound function shows no source.
    readsVersion: version.some(isUsed) || isUsed("arguments") || isUsed("native") ||
      state[0] === "...",
    hasCondition: body.some((token, at) =>
      token === "if" || token === "switch" ||
      (token === "?" && body[at - 1] !== "?" && !["?", "."].includes(body[at + 1] ?? ""))
    ),
    isIdentity: state.length === 1 && [stateName, `...${stateName}`].includes(body.join("")),
    hasHelpers: hasFreeNames(tokens, ["z", "v"]),
  };
}

/** The digest of any function's source, which also ignores what a formatter changes. */
export const digestOfFunction = (code: unknown): number =>
  digestOfTokens(normalized(tokensOfFunction(code), []));

const digestOfTokens = (tokens: Tokens): number =>
  digestOf(tokens.filter((token) => !ignored.includes(token)));

/**
 * The same tokens, whether Deno or esbuild has compiled the function. esbuild numbers a variable that
 * hides another, so that `{ price }` becomes `{ price: price2 }`.
 */
function tokensOfFunction(code: unknown): Tokens {
  const tokens = tokensOf(withPlainNumbers(String(code)));
  const fields = tokens.filter((_, at) =>
    tokens[at - 1] === "." || /^[{,][:,}=]$/.test(`${tokens[at - 1]}${tokens[at + 1]}`)
  );
  const variables = declaredIn(tokens).filter((name) => !fields.includes(name));
  const plain = tokens.map((token) =>
    variables.includes(token) ? token.replace(/\d+$/, "") : token
  );
  const isShorthand = (colon: number): boolean =>
    plain[colon] === ":" && plain[colon - 1] === plain[colon + 1] &&
    /^[,}=]$/.test(plain[colon + 2] ?? "");
  return plain.filter((_, at) => !isShorthand(at) && !isShorthand(at - 1));
}

function normalized(tokens: Tokens, parameter: Tokens): Tokens {
  const rests = tokens.filter((_, at) => tokens[at - 1] === "..." && tokens[at + 1] === "}");
  const states = [...parameter.length === 1 ? parameter : [], ...rests].filter(isName);
  return tokens.flatMap((token, at) => {
    if (states.includes(token) && tokens[at - 1] !== ".") return stateName;
    if (!/^["'`]/.test(token)) return token;
    const text = token.slice(1, -1).replaceAll(/\\(?=["'])/g, "");
    return tokens[at + 1] === ":" ? text : `"${text}"`;
  });
}

/** The properties and assignments whose value is arithmetic on a field of the same name. */
function calculationsIn(tokens: Tokens): Tokens[] {
  return tokens.flatMap((token, end) => {
    if (token !== "}") return [];
    const inner = tokens.slice(openerOf(tokens, end) + 1, end);
    return splitTokens(inner, ";").flatMap((each) => splitTokens(each, ",")).flatMap((piece) => {
      const [name = "", sign, ...value] = piece.slice(piece[1] === "." ? 2 : 0);
      const isOwn = sign === ":" || sign === "=" ? value.includes(name) : value[0] === "=";
      const isArithmetic = [sign, ...value].some((each = "") => /^[-+*/]$/.test(each));
      const bare = value.filter((each, at) => each !== stateName && value[at - 1] !== stateName);
      return isName(name) && isOwn && isArithmetic ? [[name, ...bare]] : [];
    });
  });
}
