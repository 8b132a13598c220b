// `ovid export` makes each box check that its volume is its own. The exported files ask for that
// by an environment variable.

/** With the value `true`, a box checks and marks its data folder. */
export const ownDataVariable = "OVID_OWN_DATA";

/** The advice for a box that finds another box's data on its volume. */
export const exportAgain = "Export again with --from and the file that ran before";
