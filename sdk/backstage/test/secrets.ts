// Checks a configuration against the installed package's schema, and prints its secrets.
import { loadConfigSchema } from '@backstage/config-loader';

const schema = await loadConfigSchema({
  dependencies: ['@konsul/backstage-plugin-catalog-backend-module'],
  excludePackageDependencies: true,
});
const config = { context: 'test', data: JSON.parse(process.argv[2]!) };
console.log(JSON.stringify(schema.process([config], { visibility: ['secret'] })[0]?.data));
