import { expect, it } from "vitest";
import { ALL_SURROUNDINGS, environmentIn } from "../../../src/lab/run/surroundings.ts";

it("keeps the folder of a real server in a bare environment", () => {
  const bare = environmentIn(ALL_SURROUNDINGS, { FAULTLINE_MONGODB: "/opt/mongodb/bin", EDITOR: "vi" });
  expect([bare["FAULTLINE_MONGODB"], bare["EDITOR"]]).toEqual(["/opt/mongodb/bin", undefined]);
});
