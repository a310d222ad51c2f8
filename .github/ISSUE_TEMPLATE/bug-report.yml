name: Bug report
description: Something doesn't work as documented. To report a vulnerability, follow SECURITY.md instead.
labels: [bug]
body:
  - type: textarea
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    attributes:
      label: How can we reproduce it?
      description: A short program helps most. Mention any deploy, restart or outage that came before.
  - type: textarea
    attributes:
      label: Environment
      description: The versions of Copycat and Node.js, the operating system, and the number of members.
    validations:
      required: true
  - type: textarea
    attributes:
      label: Logs
      description: Errors with their codes, and the output of `copycat status`. Remove any secrets first.
      render: text
