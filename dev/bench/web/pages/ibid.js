import { Authenticator, Ditto, DittoConfig, init } from '@ibid/sdk';

const COUNT = 'SELECT COUNT(*) AS n FROM orders';

export async function open({ url, database, token, documents }) {
  await init();
  const ditto = await Ditto.open(new DittoConfig(database, { mode: 'server', url }));
  return {
    sync: () =>
      new Promise((resolve, reject) => {
        ditto.auth.setExpirationHandler(async () => {
          const { error } = await ditto.auth.login(token, Authenticator.DEVELOPMENT_PROVIDER);
          if (error) reject(error);
        });
        ditto.store.registerObserver(COUNT, ({ items }) => items[0].value.n === documents && resolve());
        ditto.sync.registerSubscription('SELECT * FROM orders');
        ditto.sync.start();
      }),
    async first(limit) {
      const { items } = await ditto.store.execute('SELECT * FROM orders ORDER BY _id LIMIT :limit', { limit });
      return items.map((item) => item.value._id);
    },
    count: async () => (await ditto.store.execute(COUNT)).items[0].value.n,
  };
}
