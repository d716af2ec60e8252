// `record` has Node.js import this file into every process of the user's command.
import { FOLDER_VARIABLE } from "../events.ts";
import { tapFetch, tapHttpClient } from "./clients.ts";
import { tapPostgres } from "./postgres.ts";
import { tapServers } from "./servers.ts";

if (process.env[FOLDER_VARIABLE] !== undefined) {
  tapHttpClient();
  tapFetch();
  tapServers();
  tapPostgres();
}
