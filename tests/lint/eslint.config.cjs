// ESLint's rules for new JavaScript files; see tests/lint.sh.
const js = require("@eslint/js");
const globals = require("globals");

const webUi = ["lib/web/ui/**"];

module.exports = [
  js.configs.recommended,
  {
    linterOptions: { reportUnusedDisableDirectives: "error" },
    rules: {
      eqeqeq: ["error", "always", { null: "ignore" }],
      "no-eval": "error",
      "no-implied-eval": "error",
      "no-var": "error",
      "prefer-const": "error",
    },
  },
  {
    files: webUi,
    languageOptions: { globals: { ...globals.browser, Chart: "readonly", React: "readonly", ReactDOM: "readonly" } },
  },
  { ignores: webUi, languageOptions: { globals: globals.node } },
];
