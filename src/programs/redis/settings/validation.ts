import { parseUser } from "../access/user.ts";
import { isSettingName, parseSettings, toLines, type WrittenValue } from "./settings.ts";
import { SettingError } from "./values.ts";

/** @returns the reason why a server would refuse this entry of its `config`; `undefined` if it is valid. */
export function findSettingProblem(name: string, value: WrittenValue): string | undefined {
  try {
    if (name === "user") toLines(value).forEach(parseUser);
    else if (isSettingName(name)) parseSettings({ [name]: value });
    else return "unknown setting";
    return undefined;
  } catch (error) {
    if (error instanceof SettingError) return error.message;
    throw error;
  }
}
