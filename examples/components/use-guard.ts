import { GuardedDatabase, SplitBrainGuard, type SplitBrainState } from "faultline/components/guard";
import { openNodeSqlite, SystemClock } from "faultline/live";

// Yours is a `SplitBrainCoordinator`, and the election that it observes.
let state: SplitBrainState = "healthy";
let primary = "node-1";
const guard = new SplitBrainGuard({
  coordinator: {
    get state() {
      return state;
    },
    checkAndResolveSplitBrain: async () => state,
  },
  clock: new SystemClock(),
  primary: { isPrimary: () => primary === "node-1", primaryHostname: () => primary },
});
await guard.start();

const engine = await openNodeSqlite("data/users.db");
const database = new GuardedDatabase({ engine, authority: guard, epoch: () => 3 });
database.exec("CREATE TABLE users (name TEXT)");
const insert = (name: string): void => {
  try {
    database.run("INSERT INTO users VALUES (?)", [name]);
  } catch (error) {
    console.log((error as Error).message);
  }
};
insert("ada");
primary = "node-2";
insert("eve");
primary = "node-1";
state = "split_brain_detected";
insert("eve");
console.log(database.all("SELECT name FROM users"));
database.close();

// Output:
// ENOTPRIMARY: This node is not the primary. It is node-2.
// ESPLITBRAIN: Split-brain condition detected: this node leads without a majority. Writes are disabled; try again later.
// [ { name: 'ada' } ]
