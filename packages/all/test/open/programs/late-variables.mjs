// Imports run first, so Copycat is already open when this module sets its variable.
import './remote.mjs'

process.env.COPYCAT_MEMBERS = 'shop-{0..2}.shop'
