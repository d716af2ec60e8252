/** How far the loader has come in this thread. A signal may end the process in the middle of an event, which leaves no record. */
export const LOADING: { lastFile?: string } = {};
