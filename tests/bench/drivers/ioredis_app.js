// ioredis, which has one connection: as a writer, a subscriber, or a worker that waits in BLPOP.
const Redis = require('ioredis');
const { journal, run, sleep } = require('./lanes');
const { HOST, PORT, NAME, SQL, VARIANT } = process.env;

const options = { timeouts: { connectTimeout: 2000, socketTimeout: 5000 } }[VARIANT];
const client = new Redis({ host: HOST, port: PORT, username: 'app', password: 'app', ...options });

const roles = {
  writer: () => run(key => client.call(...SQL.replace('?', key).split(' '))),
  subscriber() {
    client.on('message', (channel, key) => journal('message', 0, 0, key));
    client.subscribe('news');
  },
  async worker() {
    for (;;) {
      await client.blpop(NAME, 0).then(([, key]) => journal('message', 0, 0, key), error => {
        journal('error', 0, 0, error);
        return sleep(125);
      });
    }
  },
};
roles[process.argv[2]]();
