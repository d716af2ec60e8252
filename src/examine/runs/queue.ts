// A run patches the globals of its process, and the tests of one file may be concurrent. So runs take turns.
let last: Promise<unknown> = Promise.resolve();

/** Does the work after all earlier work has ended. The work itself must not wait for another turn. */
export function takeTurn<Result>(work: () => Promise<Result>): Promise<Result> {
  const turn = last.then(work);
  last = turn.catch(() => undefined);
  return turn;
}
