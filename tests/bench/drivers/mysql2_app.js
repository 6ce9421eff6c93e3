// mysql2 with its pool.
const mysql = require('mysql2/promise');
const { run } = require('./lanes');
const { HOST, PORT, SQL, VARIANT, WORK } = process.env;

const timeout = VARIANT === 'timeouts' ? 5000 : undefined;
const pool = mysql.createPool({ host: HOST, port: PORT, user: 'app', password: 'app', database: 'app', connectTimeout: timeout && 2000 });

run(async (key, inside) => {
  const connection = await pool.getConnection();
  try {
    await connection.query({ sql: 'START TRANSACTION', timeout });
    await connection.execute({ sql: SQL, timeout }, [key]);
    inside();
    await connection.query({ sql: WORK, timeout });
    await connection.query({ sql: 'COMMIT', timeout });
  } catch (error) {
    connection.destroy();
    throw error;
  }
  connection.release();
});
