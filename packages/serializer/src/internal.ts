// For Copycat's own packages. Anything here may change in any release.

export { canonicalForm, isSameValue, mayHaveSpellings } from './canonical-form.ts'
export { TooManyPartsError } from './errors.ts'
export { findPrivateField } from './private-fields.ts'
