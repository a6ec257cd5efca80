/** Validates answers of the local API against its OpenAPI document. */
import { Ajv2020 } from 'ajv/dist/2020.js';

/** Lists how an answer differs from the schema of a route, such as `GET /v1/status`. */
export type Validator = (route: string, answer: unknown) => readonly string[];

/** The validator throws if the document lacks the route's schema, or if that is not valid JSON Schema. */
export function createValidator(document: object): Validator {
  const ajv = new Ajv2020({ allErrors: true, allowUnionTypes: true });
  ajv.addVocabulary(Object.keys(document)).addSchema(document, 'api');
  return (route, answer) => {
    const [method = '', path = ''] = route.split(' ');
    const operation = `${path.replaceAll('/', '~1')}/${method.toLowerCase()}`;
    ajv.validate(`api#/paths/${operation}/responses/200/content/application~1json/schema`, answer);
    return (ajv.errors ?? []).map(
      ({ instancePath, message, params }) =>
        `${route}: ${instancePath} ${message} ${JSON.stringify(params)}`,
    );
  };
}
