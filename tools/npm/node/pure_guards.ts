// Stands in for box/isolation/pure_guards.ts. Only a real box needs the guards, and Node runs none,
// so the box is refused before it changes any global.

export { refuse as installPureGuards } from "./deno.ts";
