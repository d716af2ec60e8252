// Faultline's own lint rules, as a plugin for Oxlint. Each is a list of selectors. `.oxlintrc.json` says where they apply.

const ASK_A_PORT = "Take time, timers and random numbers from a port.";

/** The language leaves the last bit of these functions open, and it differs between versions of V8 and between processors. */
const UNSTABLE_MATH = "random|pow|exp|expm1|log|log1p|log2|log10|cbrt|hypot|a?(sin|cos|tan)h?|atan2";

/** Matches `object.name`, `object["name"]` and `const { name } = object`. `names` is a regular expression. */
function selectProperties(object, names) {
  return [
    `MemberExpression[object.name='${object}'][computed=false][property.name=/^(${names})$/]`,
    `MemberExpression[object.name='${object}'][property.value=/^(${names})$/]`,
    `VariableDeclarator[init.name='${object}'] > ObjectPattern > Property[key.name=/^(${names})$/]`,
  ].join(", ");
}

const REAL_WORLD = {
  [selectProperties("Math", UNSTABLE_MATH)]: "This does not give the same bits, or the same draw, everywhere.",
  [selectProperties("process", "nextTick|hrtime|uptime|env|cwd")]: ASK_A_PORT,
  [selectProperties("globalThis", "setTimeout|setInterval|setImmediate|Date|performance|crypto")]: ASK_A_PORT,
};

const UNSTABLE_SYNTAX = {
  "BinaryExpression[operator='**'], AssignmentExpression[operator='**=']":
    "The last bit of `**` differs between versions of V8 and between processors.",
  ForInStatement: "for-in also visits inherited keys. Use Object.keys.",
  "MemberExpression[property.name=/^(localeCompare$|toLocale)/]": "This depends on the machine. Order by code unit.",
};

/** Code that is packed to save lines. */
const PACKED = {
  "ObjectExpression > SpreadElement > ObjectExpression":
    "Write the properties in the object itself, in place of ...{ a, b }.",
  "ArrayExpression > SpreadElement > ArrayExpression": "Write the items in the list itself, in place of ...[a, b].",
  "VariableDeclarator[id.type='ArrayPattern'] > ArrayExpression:not(:has(> SpreadElement))":
    "Declare each variable on its own line, in place of const [a, b] = [x, y].",
};

/** @param {Record<string, string>} messages  By selector. */
function forbid(messages) {
  return {
    create: (context) =>
      Object.fromEntries(
        Object.entries(messages).map(([selector, message]) => [selector, (node) => context.report({ node, message })]),
      ),
  };
}

export default {
  meta: { name: "faultline" },
  rules: {
    "no-real-world-properties": forbid(REAL_WORLD),
    "no-unstable-syntax": forbid(UNSTABLE_SYNTAX),
    "plain-code": forbid(PACKED),
  },
};
