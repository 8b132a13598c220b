// `ovid export` makes each box check that its volume is its own. It uses an environment variable
// and not a flag, so that exported files also work with an image of an earlier Ovid.

/** With the value `true`, a box checks and marks its data folder. */
export const ownDataVariable = "OVID_OWN_DATA";

/** The advice for a box that finds another box's data on its volume. */
export const exportAgain = "Export again with --from and the file that ran before";
