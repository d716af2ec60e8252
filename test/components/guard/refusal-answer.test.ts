import { describe, expect, it } from "vitest";
import { answerRefusal, isRefusal } from "../../../src/components/guard/refusal-answer.ts";
import { NotPrimaryError, SplitBrainError } from "../../../src/ports/database-errors.ts";
import { FaultlineError } from "../../../src/ports/errors.ts";

const request = { path: "/orders", isForwarded: false, hasBody: true };
const unconfirmed = new FaultlineError("WRITE_UNCONFIRMED", "the transaction may be lost.");

describe("what a handler threw", () => {
  it("is the guard's to answer when the node could not write, or cannot tell whether it did", () => {
    const errors = [unconfirmed, new NotPrimaryError("n2"), new Error("boom"), new FaultlineError("ASSERTION", "")];
    expect(errors.map(isRefusal)).toEqual([true, true, false, false]);
  });

  it("is answered without an invitation to try again when the write may have taken effect", () => {
    expect(answerRefusal(unconfirmed, request, { onReplica: "forward" })).toMatchObject({
      status: 502,
      headers: expect.not.objectContaining({ "retry-after": expect.anything() as string }) as object,
    });
    expect(answerRefusal(new SplitBrainError("split"), request)).toMatchObject({
      status: 503,
      headers: { "retry-after": "30" },
    });
  });
});
