import { ACCESS_COMMANDS } from "./access.ts";
import { ADMINISTRATION_COMMANDS } from "./administration.ts";
import { CLIENT_COMMAND } from "./clients.ts";
import { BIT_COMMANDS, STRING_COMMANDS } from "./strings.ts";
import type { Command, CommandGroup } from "./command.ts";
import { CONNECTION_COMMANDS, TRANSACTION_COMMANDS } from "./connection.ts";
import { CONSUMER_GROUP_COMMANDS } from "./consumer-groups.ts";
import { CLAIM_COMMANDS } from "./stream-claims.ts";
import { EXPIRY_COMMANDS, KEY_COMMANDS } from "./keys.ts";
import { HASH_COMMANDS } from "./hashes.ts";
import { LIST_COMMANDS, LIST_MOVE_COMMANDS } from "./lists.ts";
import { PUBLISHING_COMMANDS } from "./publishing.ts";
import { SCRIPTING_COMMANDS } from "./scripting.ts";
import { SERVER_COMMANDS } from "./server-facts.ts";
import { SET_COMMANDS } from "./sets.ts";
import { SORTED_SET_ALGEBRA } from "./sorted-set-algebra.ts";
import { SORTED_SET_RANGE_COMMANDS } from "./sorted-set-range-commands.ts";
import { SORTED_SET_COMMANDS } from "./sorted-sets.ts";
import { STREAM_COMMANDS } from "./streams.ts";

/** Every command that the server has. Any other is answered as unknown, and recorded. */
export const COMMANDS: readonly (Command | CommandGroup)[] = [
  ...STRING_COMMANDS,
  ...BIT_COMMANDS,
  ...KEY_COMMANDS,
  ...EXPIRY_COMMANDS,
  ...HASH_COMMANDS,
  ...LIST_COMMANDS,
  ...LIST_MOVE_COMMANDS,
  ...SET_COMMANDS,
  ...SORTED_SET_COMMANDS,
  ...SORTED_SET_RANGE_COMMANDS,
  ...SORTED_SET_ALGEBRA,
  ...STREAM_COMMANDS,
  ...CONSUMER_GROUP_COMMANDS,
  ...CLAIM_COMMANDS,
  ...PUBLISHING_COMMANDS,
  ...TRANSACTION_COMMANDS,
  ...SCRIPTING_COMMANDS,
  ...CONNECTION_COMMANDS,
  CLIENT_COMMAND,
  ...ACCESS_COMMANDS,
  ...ADMINISTRATION_COMMANDS,
  ...SERVER_COMMANDS,
];
