// Settings that all instances share, checked by zod, Valibot, ArkType or any other Standard Schema:
//
//   const schema = z.object({ pageSize: z.number().min(1).default(20) })
//   const settings = new Settings(await copycat.create('/settings', DistributedMap<string, object>), 'shop', schema)
//   await settings.update({ pageSize: 50 })
//   for await (const { pageSize } of settings.watch(console.error)) console.log(pageSize)
import type { DistributedMap } from '@copycat/all'
import type { StandardSchemaV1 } from '@standard-schema/spec'

/** The map stores what was set, without defaults. So it keeps the fields that only a newer version of the application knows. */
export class Settings<Input extends object, Output> {
  private readonly map: DistributedMap<string, object>
  private readonly key: string
  private readonly schema: StandardSchemaV1<Input, Output>

  constructor(map: DistributedMap<string, object>, key: string, schema: StandardSchemaV1<Input, Output>) {
    this.map = map
    this.key = key
    this.schema = schema
  }

  async get(): Promise<Output> {
    return this.validate(await this.map.get(this.key))
  }

  /** Changes some fields, unless the result is invalid. What others change at the same time is not lost. */
  async update(changes: Partial<Input>): Promise<void> {
    await this.map.update(this.key, async (stored) => {
      const changed = { ...stored, ...changes }
      await this.validate(changed)
      return changed
    })
  }

  /**
   * Yields the stored settings, if there are any, and then each change.
   * @param onInvalid is told of a value that somebody has written without the schema. The value is skipped.
   */
  async *watch(onInvalid: (error: unknown) => void): AsyncGenerator<Output> {
    for await (const change of this.map.watch({ initial: true })) {
      if (change.type !== 'gap' && change.key !== this.key) continue

      const stored = change.type === 'gap' ? await this.map.get(this.key) : change.value
      try {
        yield await this.validate(stored)
      } catch (error) {
        onInvalid(error)
      }
    }
  }

  private async validate(stored: object = {}): Promise<Output> {
    const result = await this.schema['~standard'].validate(stored)
    if (result.issues === undefined) return result.value

    throw new TypeError(`the settings '${this.key}' are invalid: ${JSON.stringify(result.issues)}`)
  }
}
