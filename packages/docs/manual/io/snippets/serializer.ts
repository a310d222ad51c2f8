import assert from 'node:assert/strict'
import { Serializer } from '@copycat/serializer'
import type { TypeSerializer } from '@copycat/serializer'

// #region register
class Point {
  x = 0
  y = 0
}

const serializer = new Serializer().register(Point, 1000)
const bytes = serializer.writeObject(Object.assign(new Point(), { x: 3, y: 4 }))
const point = serializer.readObject<Point>(bytes)
console.log(point instanceof Point, point.x) // true 3
// #endregion register
assert(point instanceof Point)

// #region type
class Color {
  readonly rgb: number
  constructor(rgb: number) {
    this.rgb = rgb
  }
}

const colors: TypeSerializer<Color> = {
  write: (color, output) => void output.writeUint24(color.rgb),
  read: (input) => new Color(input.readUint24()),
}

serializer.register(Color, colors, 1001)
console.log(serializer.copy(new Color(0xff8800)).rgb === 0xff8800) // true
// #endregion type
assert.equal(serializer.copy(new Color(7)).rgb, 7)
