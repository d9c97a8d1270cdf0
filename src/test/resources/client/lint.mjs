// Checks an OpenAPI document with Redocly's rules, and prints what is wrong.
import { createConfig, lint } from "@redocly/openapi-core";

const config = await createConfig({
  extends: ["recommended"],
  // /skep/v1/proof/tile/entries/{tile} is prescribed by C2SP, and goes before the path with a level.
  rules: { "no-ambiguous-paths": "off" },
});
const problems = await lint({ ref: process.argv[2], config });
for (const problem of problems) {
  console.error(`${problem.ruleId} at ${problem.location[0].pointer}: ${problem.message}`);
}
process.exitCode = problems.length > 0 ? 1 : 0;
