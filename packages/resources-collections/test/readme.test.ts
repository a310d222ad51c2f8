import { describeReadme } from '@copycat/resource-manager/test/readme'

describeReadme(import.meta.url)
