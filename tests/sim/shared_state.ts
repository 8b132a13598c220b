// A scenario in a file, for `ovid sim FILE`: its store counts in a variable that all runs of a process share, so that
// every run differs.

import { kvsCanaries } from "../canaries/kvs.ts";

const canary = kvsCanaries.find(({ name }) => name === "a store that counts outside its state");

export default canary?.scenario;
