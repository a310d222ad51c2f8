import assert from 'node:assert/strict'
import { type OptionsBuilder, optionsBuilder } from '@copycat/utils'

interface LampOptions {
  readonly color: string
  readonly watts?: number
}

class Lamp {
  static builder(): OptionsBuilder<LampOptions, Lamp> {
    const needs = { color: 'required', watts: 'optional' } as const
    return optionsBuilder<LampOptions, Lamp>(needs, (options) => new Lamp(options))
  }

  readonly options: LampOptions

  constructor(options: LampOptions) {
    this.options = options
  }
}

const lamp = Lamp.builder().withColor('green').withWatts(5).build()
assert.deepEqual(lamp.options, { color: 'green', watts: 5 })

// Omitting the color is a type error. If you bypass it with a cast, `build()` throws.
const unfinished: { build(): unknown } = Lamp.builder().withWatts(5) as never
const error = { code: 'COPYCAT_CONFIGURATION', option: 'color' }
assert.throws(() => unfinished.build(), error)
