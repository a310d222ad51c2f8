import { DistributedMap, openCopycat } from '@copycat/all'
import express from 'express'
import { serve } from './server.ts'

const copycat = await openCopycat()
const visits = await copycat.create('/visits', DistributedMap<string, number>)

const app = express()
app.get('/', async (_request, response) => {
  const total = await visits.update('all', (count = 0) => count + 1)
  response.json(total)
})

const server = serve(copycat, app, Number(process.env['PORT'] ?? 3000))
server.on('listening', () => console.log(JSON.stringify(server.address())))
