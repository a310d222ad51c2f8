version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    versioning-strategy: increase-if-necessary
    groups:
      development:
        dependency-type: development
        update-types: [minor, patch]
        # It is bundled into the serializer, so each update needs its own review and a changeset.
        exclude-patterns: [msgpackr]
    ignore:
      # These types follow the oldest version of Node.js that we support.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
