// `record` has Node.js import this file into every process of the user's command.
import { FOLDER_VARIABLE } from "../events.ts";
import { tapFetch, tapHttpClient } from "./clients.ts";
import { tapOtherStores } from "./other-stores.ts";
import { tapPostgres } from "./postgres.ts";
import { endFinishedJest, startPulse } from "./pulse.ts";
import { tapServers } from "./servers.ts";

if (process.env[FOLDER_VARIABLE] !== undefined)
  for (const start of [tapHttpClient, tapFetch, tapServers, tapPostgres, tapOtherStores, startPulse, endFinishedJest])
    try {
      start();
    } catch (error) {
      // An earlier preload may have frozen an API. The tests must run all the same.
      process.emitWarning(`faultline record may miss calls of this process: ${String(error)}`);
    }
