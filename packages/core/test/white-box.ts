// What the simulator, the fuzzer and other packages' tests need beyond this package's entry points. It is not published.
export { ScriptedClient, serializer, watch } from './scripted-client.ts'
