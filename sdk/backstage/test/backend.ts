// A catalog backend for tests/sdk/test_backstage.py.
import { createBackend } from '@backstage/backend-defaults';
import catalog from '@backstage/plugin-catalog-backend';

const backend = createBackend();
backend.add(catalog.default);
backend.add(import('@konsul/backstage-plugin-catalog-backend-module'));
await backend.start().catch((error) => {
  console.error(error);
  process.exit(1);
});
