// The marks by which a batch of runs tells whether a type of request has ever changed anything.

/** The mark of the requests of a type to an agent that have had an effect. */
export const effectMark = (agent: string, type: string): string => `effect.${agent}.${type}`;
