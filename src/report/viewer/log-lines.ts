import type { Points, ReportModel } from "../model/model.ts";
import type { RequestIndex } from "./request-index.ts";

const LOG = /^std(?:out|err)(?: |$)/;

/** True for the text of a point that is a printed line. */
export function isLogText(text: string): boolean {
  return LOG.test(text);
}

/** The model has only the beginnings of printed lines, as points. This puts the whole lines of the request table in their place. */
export function withLogLines(model: ReportModel, requests: RequestIndex): ReportModel {
  const { lines } = requests.table;
  const { points } = model;
  if (lines.time.length === 0) return model;
  const lanes = new Map(model.names.map((name, lane) => [name, lane]));
  const texts = [...points.texts];
  const merged: { [Name in "at" | "node" | "words" | "record" | "cause"]: number[] } = {
    at: [],
    node: [],
    words: [],
    record: [],
    cause: [],
  };
  let point = 0;
  const copyPointsBefore = (record: number): void => {
    for (; (points.record[point] ?? Infinity) < record; point++)
      for (const name of ["at", "node", "words", "record", "cause"] as const)
        merged[name].push(points[name][point] as number);
  };
  for (let line = 0; line < lines.time.length; line++) {
    const record = lines.record[line] as number;
    copyPointsBefore(record);
    merged.cause.push(points.record[point] === record ? (points.cause[point++] as number) : -1);
    merged.at.push(lines.time[line] as number);
    merged.node.push(lanes.get(requests.text(lines.node, line)) ?? -1);
    merged.words.push(
      texts.push(`${lines.isError[line] === 1 ? "stderr" : "stdout"} ${requests.text(lines.text, line)}`) - 1,
    );
    merged.record.push(record);
  }
  copyPointsBefore(Infinity);
  return { ...model, points: { ...points, ...merged, texts } satisfies Points };
}
