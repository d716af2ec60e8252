import { defineDemote } from "../sql/demote.ts";
import { defineTerminate } from "../sql/terminate.ts";
import { defineStalls } from "../../../hosts/threaded/stalls.ts";

export const mysqlTerminate = defineTerminate("mysql", {
  command: "KILL CONNECTION",
  action: "kill the connection",
});
export const mariadbTerminate = defineTerminate("mariadb", {
  command: "KILL CONNECTION",
  action: "kill the connection",
});
export const mysqlDemote = defineDemote("mysql", "the error 1290");
export const mariadbDemote = defineDemote("mariadb", "the error 1290");
export const mysqlStalls = defineStalls("mysql");
export const mariadbStalls = defineStalls("mariadb");
