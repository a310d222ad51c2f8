import type { Command } from 'commander'

/** Shell completions: maps each command path, such as `members add`, to the subcommands and options that may follow it. */
export type Completions = ReadonlyMap<string, readonly string[]>

/** Collects the shell completions of a program and of all its subcommands. */
export function completionsOf(program: Command): Completions {
  const words = new Map<string, readonly string[]>()
  const add = (command: Command, path: string): void => {
    const help = command.createHelp()
    const commands = help.visibleCommands(command)
    const options = [...help.visibleOptions(command), ...(command === program ? [] : help.visibleOptions(program))]
    const flags = options.flatMap(({ long }) => (long === undefined || long === null ? [] : [long]))
    words.set(path, [...new Set([...commands.map((each) => each.name()), ...flags])])

    for (const each of commands) if (each.name() !== 'help') add(each, path === '' ? each.name() : `${path} ${each.name()}`)
  }

  add(program, '')
  return words
}

/** Generates a completion script for bash, which also works in zsh through `bashcompinit`. */
export function completionScript(completions: Completions): string {
  const paths = [...completions.keys()].filter((path) => path !== '')
  const words = [...completions].map(([path, each]) => `    '${path}') words='${each.join(' ')}' ;;\n`)
  return `if [ -n "$ZSH_VERSION" ]; then
  autoload -Uz compinit bashcompinit && compinit && bashcompinit
fi
_copycat() {
  local command='' words='' word
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    case "\${command:+$command }$word" in
      ${paths.map((path) => `'${path}'`).join('|')})
        command="\${command:+$command }$word" ;;
    esac
  done
  case "$command" in
${words.join('')}  esac
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _copycat copycat
`
}
