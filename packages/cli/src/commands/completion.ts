import { type Command, Argument } from 'commander'
import type { Cli } from '../cli.ts'
import { completionScript, completionsOf } from '../completion-script.ts'

const examples = `
Examples:
  source <(copycat completion bash)
  copycat completion bash > ~/.local/share/bash-completion/completions/copycat
  copycat completion zsh >> ~/.zshrc`

/** Adds `copycat completion`. */
export function addCompletion(program: Command, cli: Cli): void {
  program
    .command('completion')
    .addArgument(new Argument('<shell>', 'your shell').choices(['bash', 'zsh']))
    .description('Prints a shell completion script for commands and options.')
    .addHelpText('after', examples)
    .action(() => cli.terminal.write(completionScript(completionsOf(program))))
}
