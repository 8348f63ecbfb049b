import {
  coreServices,
  createBackendModule,
  type RootConfigService,
} from '@backstage/backend-plugin-api';
import { makeValidator } from '@backstage/catalog-model';
import {
  catalogProcessingExtensionPoint,
  type DeferredEntity,
  type EntityProviderMutation,
} from '@backstage/plugin-catalog-node';
import { Client } from '@konsul/sdk';
import { entityOf, type Profile } from './entity.js';

// Backstage stores this with each entity, and deletes the entities of a provider that is gone.
const PROVIDER = 'konsul';
const SECTION = 'catalog.providers.konsul';

/** A backend does not check its configuration against config.schema.json. */
function readSettings(root: RootConfigService) {
  const config = root.getConfig(SECTION);
  const settings = {
    addresses: config.getStringArray('addresses'),
    token: config.getOptionalString('token'),
    datacenter: config.getOptionalString('datacenter'),
    namespaces: [...new Set(config.getOptionalStringArray('namespaces') ?? ['default'])],
    intervalSeconds: config.getOptionalNumber('intervalSeconds') ?? 15,
  };
  const { namespaces, intervalSeconds } = settings;
  const unknown = config.keys().find((key) => !Object.hasOwn(settings, key));
  if (unknown) throw new Error(`${SECTION}.${unknown} is not a setting`);
  if (intervalSeconds < 1) throw new Error(`${SECTION}.intervalSeconds must be at least 1`);
  if (namespaces.length === 0 || !namespaces.every(makeValidator().isValidNamespace)) {
    throw new Error(`${SECTION}.namespaces must list lower-case names, without wildcards`);
  }
  return settings;
}

/** Rejects if any page fails. A full mutation deletes the entities that it does not list. */
async function readMutation(
  client: Client,
  namespaces: string[],
  signal: AbortSignal,
): Promise<EntityProviderMutation> {
  const entities: DeferredEntity[] = [];
  let complete = true;
  for (const namespace of namespaces) {
    let cursor = '';
    do {
      const options = { namespace, signal, query: { limit: 1000, cursor } };
      const response = await client.request('GET', '/v1/portal/services', options);
      complete &&= response.headers.get('Konsul-Complete') === 'true';
      const page = response.json<{ Items: Profile[]; Next: string }>();
      for (const profile of page.Items) {
        entities.push({ entity: entityOf(profile, namespace), locationKey: PROVIDER });
      }
      cursor = page.Next;
    } while (cursor);
  }
  return complete ? { type: 'full', entities } : { type: 'delta', added: entities, removed: [] };
}

/** Keeps a `Component` in the catalog for each Konsul service. */
export default createBackendModule({
  pluginId: 'catalog',
  moduleId: PROVIDER,
  register(env) {
    env.registerInit({
      deps: {
        catalog: catalogProcessingExtensionPoint,
        config: coreServices.rootConfig,
        lifecycle: coreServices.lifecycle,
        logger: coreServices.logger,
        scheduler: coreServices.scheduler,
      },
      async init({ catalog, config, lifecycle, logger, scheduler }) {
        const { namespaces, intervalSeconds, ...options } = readSettings(config);
        // Tries each agent once. The scheduler logs a failure, and its next run is the retry.
        const client = new Client({ ...options, retryFor: 0 });
        lifecycle.addShutdownHook(() => client.close());
        catalog.addEntityProvider({
          getProviderName: () => PROVIDER,
          connect: (connection) =>
            scheduler.scheduleTask({
              id: `${PROVIDER}:refresh`,
              frequency: { seconds: intervalSeconds },
              timeout: { minutes: 5 },
              async fn(signal: AbortSignal) {
                const mutation = await readMutation(client, namespaces, signal);
                await connection.applyMutation(mutation);
                if (mutation.type === 'full') return;
                logger.warn(
                  'ACLs or network segments may hide Konsul services, so no entity is deleted. ' +
                    'Use a token that reads all services and nodes',
                );
              },
            }),
        });
      },
    });
  },
});
