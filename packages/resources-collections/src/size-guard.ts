/**
 * Makes `collection.size > 0` throw. On a `Map`, `size` is a property, but here it is a method, and JavaScript would silently
 * convert that to `NaN`.
 */
export function guardSize(prototype: { readonly size: object }): void {
  Object.defineProperty(prototype.size, 'valueOf', {
    value() {
      throw new TypeError('size is a method: use await collection.size()')
    },
  })
}
