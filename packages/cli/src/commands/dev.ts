import type { Command } from 'commander'
import type { Cli } from '../cli.ts'
import { type DevFlags, prepareDevelopment } from '../directory/development.ts'

const examples = `
Examples:
  copycat dev            once for each project or workspace
  copycat dev --reset    start over without the data
  copycat dev --keep     use the data of an earlier clone at this path
  copycat dev .          give one package of a workspace its own cluster

openCopycat() then runs this cluster whenever no members are configured. Its
data is kept outside of the project, in your user's data folder. A .copycat
folder in the project is moved there. The project only gets an id in
.copycat-dev, which git ignores. Run this again after you move the project.`

/** Adds `copycat dev`. */
export function addDev(program: Command, cli: Cli): void {
  program
    .command('dev')
    .description("Creates this project's development cluster, and prints where its data is.")
    .argument('[folder]', 'the folder that gets the cluster (default: the root of the project or workspace)')
    .option('--reset', 'delete its data')
    .option('--keep', 'use the data that an earlier project at this path has left')
    .option('--yes', 'do not ask for confirmation')
    .addHelpText('after', examples)
    .action((folder: string | undefined, flags: DevFlags) => prepareDevelopment(cli, folder, flags))
}
