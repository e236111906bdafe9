// The globals that the web UI's index.html loads, and the types of the API.
// check_types.cjs generates the module "openapi" from docs/reference/openapi.yaml.
declare const Chart: any;
declare const ReactDOM: typeof import("react-dom/client");

/** What an element can contain. */
type Content = React.ReactNode;

type ApiPaths = import("openapi").paths;
type ApiSchemas = import("openapi").components["schemas"];
type NameOf<Path> = Path extends `/api/v1/${infer Name}` ? Name : never;
type Endpoint = Exclude<NameOf<keyof ApiPaths>, "state">; // only commands read the state, which is not JSON
type ResponseOf<Name extends Endpoint> =
  ApiPaths[`/api/v1/${Name}`]["get"]["responses"][200]["content"]["application/json"];

type Bookie = ApiSchemas["Bookie"];
type ClusterStatus = ApiSchemas["ClusterStatus"];
type Finding = ResponseOf<"findings/search">["findings"][number];
type Overview = ApiSchemas["Overview"];
type Poll = NonNullable<ClusterStatus["poll"]>;
type Removal = ApiSchemas["Removal"];
type Severity = ApiSchemas["Severity"];
type Subscription = ApiSchemas["Subscription"];
type Topic = ApiSchemas["Topic"];
