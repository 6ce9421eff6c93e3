// The load and the journal of the Node.js clients, as in lanes.py. A request gets its key, and the function `inside`.
const { writeSync } = require('fs');
const sleep = ms => new Promise(done => setTimeout(done, ms));

function journal(what, lane, number, text = '') {
  writeSync(1, `${Date.now()} ${what} ${lane} ${number} ${String(text).replace(/\s+/g, ' ').slice(0, 400)}\n`);
}

async function loop(request, lane) {
  await sleep(lane * 40);
  for (let number = 0; ; number++) {
    journal('begin', lane, number);
    await request(`${process.env.NAME}-${lane}-${number}`, () => journal('inside', lane, number)).then(
      () => journal('ok', lane, number), error => journal('error', lane, number, error));
    await sleep(lane < 3 ? 125 : 4000 - Date.now() % 4000);
  }
}

module.exports = { journal, sleep, run: request => [0, 1, 2, 3, 4, 5].forEach(lane => loop(request, lane)) };
