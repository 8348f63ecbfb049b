// As Follow.java, with eureka-js-client and its default path, /eureka/v2/apps/.
const { Eureka } = require('eureka-js-client');

const url = new URL(process.argv[2]);
const quiet = () => {};
const client = new Eureka({
  shouldUseDelta: true,
  logger: { debug: quiet, info: quiet, warn: console.error, error: console.error },
  instance: {
    app: 'My-App', hostName: 'localhost', ipAddr: '127.0.0.1', vipAddress: 'my-app',
    port: { $: 9090, '@enabled': true }, dataCenterInfo: { name: 'MyOwn' },
    leaseInfo: { durationInSecs: 10 },
  },
  eureka: { host: url.hostname, port: url.port, heartbeatInterval: 1000, registryFetchInterval: 500 },
});
client.start();
setInterval(() => {
  const instances = Object.values(client.cache.app).flat();
  console.log(instances.map((each) => `${each.app}:${each.port.$}`).join(' '));
}, 200);
