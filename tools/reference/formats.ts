// The generated part of docs/reference/formats.md: values that JSON lacks, as the code writes them.

import { type Data, encodeData } from "../../core/data/data.ts";
import { keepShared } from "../../core/data/sharing.ts";
import { table } from "./markdown.ts";

export const formatBlocks = (): Record<string, string> => ({
  data: table(
    ["value", "is written as"],
    samples.map(([shown, value]) => [`\`${shown}\``, `\`${encodeData(value)}\``]),
  ),
});

const samples: readonly (readonly [shown: string, value: Data])[] = [
  ['new Map([["a", 1]])', new Map([["a", 1]])],
  ["new Set([1, 2])", new Set([1, 2])],
  ["Uint8Array.of(1, 2)", Uint8Array.of(1, 2)],
  ["5n", 5n],
  ["undefined", undefined],
  ["new Date(5)", new Date(5)],
  ["new Date(NaN)", new Date(NaN)],
  ["-Infinity", -Infinity],
  ["[list, list]", keepShared(new Array(2).fill([]))],
  ["{ $price: 1 }", { $price: 1 }],
];
