import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import path from 'node:path'
import { entryPoints } from '@copycat-tooling/build-config/exports'
import { publishedFolders } from '@copycat-tooling/release'
import { CompilerState, Extractor, ExtractorConfig } from '@microsoft/api-extractor'

// Writes a report for each public entry point to its package's folder `api`. With `--check`, it only compares them.
// API Extractor's own command takes a single entry point, and would start the compiler again for each one.

const root = path.resolve(import.meta.dirname, '../../..')
const isCheck = process.argv.includes('--check')

function configsOf(folder: string): ExtractorConfig[] {
  const projectFolder = path.join(root, 'packages', folder)
  const packageJsonFullPath = path.join(projectFolder, 'package.json')
  const { exports } = JSON.parse(readFileSync(packageJsonFullPath, 'utf8')) as { exports: Record<string, unknown> }
  const compilerOptions = { target: 'esnext', module: 'nodenext', strict: true, skipLibCheck: true, types: ['node'] }

  return entryPoints(exports)
    .filter(({ output }) => !/^internal\b/.test(output))
    .map(({ output }) =>
      ExtractorConfig.prepare({
        packageJsonFullPath,
        configObjectFullPath: undefined,
        configObject: {
          projectFolder,
          mainEntryPointFilePath: `<projectFolder>/dist/${output}.d.ts`,
          compiler: { overrideTsconfig: { compilerOptions, files: ['dist/index.d.ts'] } },
          newlineKind: 'lf',
          apiReport: {
            enabled: true,
            reportFileName: output.replaceAll('/', '-'),
            reportFolder: '<projectFolder>/api',
            reportTempFolder: path.join(root, '.reports/api', folder),
            // Many options are fields of types that are not exported.
            includeForgottenExports: true,
          },
        },
      }),
    )
}

const configs = publishedFolders(root).flatMap(configsOf)
const compilerState = CompilerState.create(configs[0]!, {
  additionalEntryPoints: configs.map((config) => config.mainEntryPointFilePath),
})
const reportOf = (config: ExtractorConfig): string => path.join(config.reportFolder, config.reportConfigs[0]!.fileName)
const outdated: string[] = []

for (const folder of new Set(configs.map((config) => config.reportFolder))) {
  if (!isCheck) rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const files = readdirSync(folder).map((name) => path.join(folder, name))
  outdated.push(...files.filter((file) => !configs.map(reportOf).includes(file)))
}

for (const config of configs) {
  const { succeeded } = Extractor.invoke(config, {
    compilerState,
    localBuild: !isCheck,
    messageCallback: (message) => void (message.handled = message.messageId.startsWith('console-')),
  })
  if (!succeeded) outdated.push(reportOf(config))
}

for (const file of outdated) console.log(`${path.relative(root, file)} does not match the code. Run \`pnpm api\`.`)
console.log(`${configs.length} API reports, ${outdated.length} out of date`)
process.exitCode = outdated.length === 0 ? 0 : 1
