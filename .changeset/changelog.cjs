// The lines of the changelogs. Unlike the default of changesets, they have no ids of commits, and no list of updated
// dependencies: all packages have one version.
module.exports = {
  async getReleaseLine({ summary }) {
    const isList = summary.startsWith('- ')
    return isList ? summary : `- ${summary.replace(/\n(?=.)/g, '\n  ')}`
  },
  getDependencyReleaseLine: async () => '',
}
