// The gate, `deno task ok`, sets OVID_SHORT: tests then draw fewer cases, and the slowest are skipped.

export const isShort: boolean = Deno.env.has("OVID_SHORT");
