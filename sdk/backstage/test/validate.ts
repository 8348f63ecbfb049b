// Checks a catalog-info.yaml with Backstage's parser and validators, and prints it as JSON.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import * as model from '@backstage/catalog-model';
import { parseAllDocuments } from 'yaml';

const policy = model.EntityPolicies.allOf([
  new model.SchemaValidEntityPolicy(),
  new model.NoForeignRootFieldsEntityPolicy(),
  new model.FieldFormatEntityPolicy(),
]);
const entities = [];
for (const document of parseAllDocuments(readFileSync(process.argv[2]!, 'utf8'))) {
  assert.deepEqual(document.errors, []);
  const entity = await policy.enforce(document.toJSON());
  assert(entity && (await model.componentEntityV1alpha1Validator.check(entity)));
  entities.push(entity);
}
console.log(JSON.stringify(entities));
