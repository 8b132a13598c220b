// The numbers of the stored formats, which docs/formats.md describes.

/** The newest format that this build reads. An agent writes it once all of its replicas can read it. */
export const newestFormat = 5;
