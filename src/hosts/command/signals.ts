import { constants } from "node:os";
import { loadImage } from "../image/image.ts";

/** glibc keeps the signals 32 and 33 for itself, and Docker numbers as it does. */
const REAL_TIME = { RTMIN: 34, RTMAX: 64 };

/** The number of a signal in the spellings of Docker: `SIGINT`, `int`, `2` or `SIGRTMIN+3`. */
export function findSignal(text: string): number | undefined {
  const [, name = "", offset = "0"] = /^(?:SIG)?([A-Z\d]+)((?<=RTM..)[+-]\d+)?$/.exec(text.toUpperCase()) ?? [];
  const named: Record<string, number | undefined> = {
    ...constants.signals,
    SIGRTMIN: REAL_TIME.RTMIN,
    SIGRTMAX: REAL_TIME.RTMAX,
  };
  const number = (named[`SIG${name}`] ?? Number(name)) + Number(offset);
  return number >= 1 && number <= REAL_TIME.RTMAX ? number : undefined;
}

/** The usual name of the signal that stops a group, such as `SIGQUIT`, if its settings or its image name one. */
export async function nameStopSignal(
  written: string | undefined,
  image: string | undefined,
): Promise<string | undefined> {
  const text = written ?? (image === undefined ? undefined : (await loadImage(image)).config.StopSignal);
  const number = findSignal(text ?? "");
  if (number === undefined) return undefined;
  return Object.entries(constants.signals).find(([, known]) => known === number)?.[0] ?? `signal ${number}`;
}
