// Checks dashboards with Grafana's npm packages. Run it in the folder that contains node_modules.
// Usage: node grafana_packages.cjs validate|transform|colors <argument.json >result.json
const fs = require('fs');
const {JSDOM} = require('jsdom');

// @grafana/data uses browser globals while it loads.
const {window} = new JSDOM('', {url: 'http://localhost'});
for (const name of ['window', 'document', 'navigator', 'localStorage']) globalThis[name] ??= window[name];
const data = require('@grafana/data');

const panelTypes = (type) => `./node_modules/@grafana/schema/dist/types/raw/composable/${type}/panelcfg/x/types.gen`;

// Json<T> replaces string enums with their values, so that JSON literals can be assigned to Grafana's types.
const PRELUDE = `
import type {Dashboard, FieldConfig, Panel, RowPanel} from '@grafana/schema';
import type {DataLink} from '@grafana/data';
${['stat', 'table', 'timeseries'].map((type) => `import type * as ${type} from '${panelTypes(type)}';`).join('\n')}
type Json<T> = T extends string ? \`\${T}\` : T extends object ? {[K in keyof T]: Json<T[K]>} : T;
`;

// Returns the type errors and the unknown units, matchers and reducers of the dashboards.
function validate(dashboards) {
  const errors = [];
  const statements = new Set();
  const expectType = (type, value) => statements.add(`{ const value: Json<${type}> = ${JSON.stringify(value)}; }`);
  const expectKnown = (kind, ids, id) => ids.includes(id) || errors.push(`unknown ${kind}: ${id}`);
  const idsOf = (registry) => registry.list().map((item) => item.id);
  const units = data.getValueFormats().flatMap((category) => category.submenu.map((unit) => unit.value));

  function checkField(panel, config) {
    expectType('FieldConfig', config);
    if (config.unit) expectKnown('unit', units, config.unit);
    if (config.links) expectType('DataLink[]', config.links);
    if (config.custom) expectType(`Partial<${panel.type}.FieldConfig>`, config.custom);
  }

  for (const {panels, ...dashboard} of dashboards) {
    expectType('Dashboard', dashboard);
    for (const panel of panels) {
      expectType(panel.type === 'row' ? 'RowPanel' : 'Panel', panel);
      if (panel.type === 'row') continue;
      expectType(`${panel.type}.Options`, panel.options);
      for (const id of panel.options.reduceOptions?.calcs ?? []) expectKnown('reducer', idsOf(data.fieldReducers), id);
      checkField(panel, panel.fieldConfig.defaults);
      for (const {matcher, properties} of panel.fieldConfig.overrides) {
        expectKnown('matcher', idsOf(data.fieldMatchers), matcher.id);
        for (const {id, value} of properties) checkField(panel, id.split('.').reduceRight((inner, key) => ({[key]: inner}), value));
      }
    }
  }

  const ts = require('typescript');
  const file = `dashboards-${process.pid}.ts`;
  fs.writeFileSync(file, PRELUDE + [...statements].join('\n'));
  const program = ts.createProgram([file], {
    strict: true, skipLibCheck: true, types: [], target: ts.ScriptTarget.ES2022, moduleResolution: ts.ModuleResolutionKind.Bundler,
  });
  for (const {messageText} of ts.getPreEmitDiagnostics(program)) errors.push(ts.flattenDiagnosticMessageText(messageText, ' '));
  fs.unlinkSync(file);
  return [...new Set(errors)];
}

// Builds the data frame that Grafana's Prometheus data source returns for an instant query in table format.
function tableFrame([refId, series], _, queries) {
  const names = [...new Set(series.flatMap(([labels]) => Object.keys(labels)))].sort();
  return data.toDataFrame({refId, fields: [
    {name: 'Time', type: 'time', values: series.map(() => 1)},
    ...names.map((name) => ({name, type: 'string', values: series.map(([labels]) => labels[name] ?? '')})),
    {name: queries.length > 1 ? `Value #${refId}` : 'Value', type: 'number', values: series.map(([, value]) => value)},
  ]});
}

// Applies each table's transformations to its query results. Returns the values of each resulting frame by column title.
function transform(tables) {
  const {lastValueFrom} = require('rxjs');
  const transformers = new Map(Object.values(data.standardTransformers).map((item) => [item.id, item]));
  data.standardTransformersRegistry.setInit(() => [...transformers].map(([id, item]) => ({id, transformation: () => item})));
  return Promise.all(tables.map(async ([transformations, results]) => {
    const frames = await lastValueFrom(data.transformDataFrame(transformations, Object.entries(results).map(tableFrame)));
    return frames.map((frame) => Object.fromEntries(frame.fields.map((field) => [data.getFieldDisplayName(field, frame), [...field.values]])));
  }));
}

// Returns the name of the color that each stat panel shows for a list of values, which is empty if the query has no result.
function colors(cases) {
  const theme = data.createTheme();
  return cases.map(([{fieldConfig, options}, values]) => {
    const frames = values.map((value) => data.toDataFrame({fields: [{name: 'Value', type: 'number', config: fieldConfig.defaults, values: [value]}]}));
    const [{display}] = data.getFieldDisplayValues({data: frames, fieldConfig, reduceOptions: options.reduceOptions, theme, replaceVariables: String});
    return ['text', 'green', 'orange', 'red'].find((name) => theme.visualization.getColorByName(name) === display.color);
  });
}

const command = {validate, transform, colors}[process.argv[2]];
Promise.resolve(command(JSON.parse(fs.readFileSync(0, 'utf8')))).then((result) => console.log(JSON.stringify(result)));
