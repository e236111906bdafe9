// Usage: node check_types.cjs FILE...
// Does what `tsc --checkJs --strict` does, but reports no errors in the files that FILE imports.
// The types of the API come from its specification, so a page cannot use a field that the specification lacks.
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const url = require("node:url");
const openapi = require("openapi-typescript");
const ts = require("typescript");

const modules = process.env.NODE_PATH;
const specification = url.pathToFileURL(`${__dirname}/../../docs/reference/openapi.yaml`);

function check(files, apiTypes) {
  const program = ts.createProgram([...files, `${__dirname}/web_ui.d.ts`], {
    allowJs: true,
    checkJs: true,
    strict: true,
    noEmit: true,
    allowUmdGlobalAccess: true,
    target: ts.ScriptTarget.ES2023,
    module: ts.ModuleKind.ES2022,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    paths: { openapi: [apiTypes], "react-dom/client": [`${modules}/@types/react-dom/client.d.ts`] },
    typeRoots: [`${modules}/@types`],
    types: ["react"],
  });
  const checked = [...files, `${__dirname}/web_ui.d.ts`];
  const errors = checked.flatMap((file) => ts.getPreEmitDiagnostics(program, program.getSourceFile(file)));
  process.stdout.write(ts.formatDiagnostics(errors, ts.createCompilerHost({})));
  process.exitCode = errors.length > 0 ? 1 : 0;
}

async function main() {
  const types = await openapi.default(specification, { propertiesRequiredByDefault: true, silent: true });
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), "tidemark-types-"));
  try {
    fs.writeFileSync(`${folder}/openapi.d.ts`, openapi.astToString(types));
    check(process.argv.slice(2), `${folder}/openapi.d.ts`);
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
}

main();
