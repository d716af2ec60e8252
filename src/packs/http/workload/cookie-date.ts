// The date of a cookie's Expires attribute (RFC 6265, §5.1.1), which is always in UTC.
const DELIMITERS = /[\t\x20-\x2f\x3b-\x40\x5b-\x60\x7b-\x7e]+/;
const MONTHS = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
/** Each token is the first of these that it matches and that no earlier token was: time, day, month and year. */
const PARTS = [
  /^(\d\d?):(\d\d?):(\d\d?)(?!\d)/,
  /^(\d\d?)(?!\d)/,
  new RegExp(`^(${MONTHS.join("|")})`),
  /^(\d{2,4})(?!\d)/,
];

/** @returns ms since the epoch; `undefined` for a text that is no date. */
export function parseCookieDate(text: string): number | undefined {
  const found: (RegExpExecArray | null | undefined)[] = [];
  for (const token of text.toLowerCase().split(DELIMITERS))
    PARTS.some((pattern, i) => !found[i] && (found[i] = pattern.exec(token)));
  const [time, dayPart, monthPart, yearPart] = found;
  if (!time || !dayPart || !monthPart || !yearPart) return undefined;
  const [hour = 0, minute = 0, second = 0] = time.slice(1).map(Number);
  const day = Number(dayPart[1]);
  const month = MONTHS.indexOf(monthPart[1] ?? "");
  const written = Number(yearPart[1]);
  const year = written + (written < 70 ? 2000 : written < 100 ? 1900 : 0);
  if (day < 1 || year < 1601 || hour > 23 || minute > 59 || second > 59) return undefined;
  // eslint-disable-next-line no-restricted-globals -- The calendar reads no clock.
  const ms = Date.UTC(year, month, day, hour, minute, second);
  // eslint-disable-next-line no-restricted-globals -- The same.
  const nextMonthMs = Date.UTC(year, month + 1);
  return ms < nextMonthMs ? ms : undefined;
}
