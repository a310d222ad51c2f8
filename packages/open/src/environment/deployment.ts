import type { Environment } from './settings.ts'

/** Variables that orchestrators and platforms set. They may run a program many times, on machines that share no directory. */
const platformVariables: readonly string[] = [
  'KUBERNETES_SERVICE_HOST',
  'NOMAD_ALLOC_ID',
  'ECS_CONTAINER_METADATA_URI_V4',
  'AWS_LAMBDA_FUNCTION_NAME',
  'K_SERVICE',
  'CONTAINER_APP_NAME',
  'WEBSITE_INSTANCE_ID',
  'FLY_APP_NAME',
  'DYNO',
  'RENDER_SERVICE_ID',
  'RAILWAY_REPLICA_ID',
  'VERCEL',
]

/** The scripts with which applications are usually started in production. */
const startScripts: readonly string[] = ['start', 'start:prod', 'start:production']

/**
 * Why this process seems to be deployed although `NODE_ENV` doesn't say so, such as 'DYNO is set'. A development cluster that
 * exists proves nothing, because `copycat dev` may have run while the image was built.
 */
export function signOfDeployment(env: Environment): string | undefined {
  // Cloud workspaces and CI runners use the same platforms.
  if (env['NODE_ENV'] === 'development' || env['NODE_ENV'] === 'test') return undefined

  const variable = platformVariables.find((name) => (env[name] ?? '') !== '')
  if (variable !== undefined) return `${variable} is set`

  const script = env['npm_lifecycle_event'] ?? ''
  if (env['TURBO_HASH'] === undefined || !startScripts.includes(script)) return undefined
  return `Turborepo runs the script '${script}', and hides NODE_ENV and COPYCAT_* unless the task's passThroughEnv lists them`
}
