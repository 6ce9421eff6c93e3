// node-postgres with its Pool. Without the two handlers, a closed connection ends the process.
const { Pool } = require('pg');
const { run } = require('./lanes');
const { HOST, PORT, SQL, VARIANT, WORK } = process.env;

const options = { checked: { maxUses: 1 }, timeouts: { connectionTimeoutMillis: 2000, query_timeout: 5000 } }[VARIANT];
const pool = new Pool({ host: HOST, port: PORT, user: 'app', password: 'app', database: 'app', ...options });
pool.on('error', () => {});
pool.on('connect', client => client.on('error', () => {}));

run(async (key, inside) => {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    await client.query(SQL.replace('?', () => '$1'), [key]);
    inside();
    await client.query(WORK);
    await client.query('COMMIT');
  } catch (error) {
    client.release(error);
    throw error;
  }
  client.release();
});
