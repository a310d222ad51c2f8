// An application that places orders without pause, and prints each that is acknowledged. RELEASE says which code it runs.
import { randomUUID } from 'node:crypto'
import { defineResource, openCopycat, table } from '@copycat/all'

const release = Number(process.env.RELEASE)
const hasCents = release >= 3
const Orders = defineResource({
  name: 'orders',
  state: { euros: 0, cents: 0, rows: table() },
  ...(hasCents && { version: 2, migrations: { 2: (c) => void (c.state.cents = 100 * c.state.euros) } }),
  commands: {
    place(c, id) {
      // The second release edits the price in place.
      const price = release === 1 ? 1 : 2
      const order = { times: (c.state.rows.get(id)?.times ?? 0) + 1, price, receipt: randomUUID() }
      c.state.rows.set(id, order)
      if (hasCents) c.state.cents += 100 * price
      else c.state.euros += price

      return order
    },
  },
  queries: {
    total: (c) => ({ cents: hasCents ? c.state.cents : 100 * c.state.euros, hasCents }),
    page(c, after) {
      const rows = []
      for (const row of c.state.rows.entries({ after })) if (rows.push(row) === 1_000) break
      return rows
    },
  },
})

const copycat = await openCopycat({ bootstrap: 'all', resources: [Orders] })
const orders = await copycat.create('/orders', Orders, { timeout: 120_000 })
let isPlacing = true

async function place() {
  while (isPlacing) {
    const id = randomUUID()
    await orders.place(id).then(
      (order) => console.log(`placed ${id} ${order.price} ${order.receipt}`),
      (error) => console.log(`failed ${id} ${error.outcome} ${error.code}`),
    )
    await new Promise((resolve) => setTimeout(resolve, 20))
  }
}

const loops = [place(), place(), place()]
const commands = {
  leader: () => copycat.server.leader,
  lead: (id) => copycat.server.cluster.transferLeadership(id),
  stop: () => {
    isPlacing = false
    return Promise.all(loops)
  },
  total: () => orders.total(),
  page: (after) => orders.page(after),
}

async function answer({ id, command, args }) {
  try {
    process.send({ id, value: await commands[command](...args) })
  } catch (error) {
    process.send({ id, error: String(error) })
  }
}

process.on('message', (message) => void answer(message))
console.log('ready')
