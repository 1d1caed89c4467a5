version: 2
updates:
- package-ecosystem: gomod
  # One pull request for these modules, because the lab compiles the product with its own go.mod.
  directories: [/, /api, /lab]
  schedule: {interval: weekly}
  cooldown: {default-days: 7}
  commit-message: {prefix: build}
  groups:
    product: {patterns: ['*']}
  ignore:
  # `make tidy` sets this version.
  - dependency-name: github.com/drover-project/*
  # These change together, by hand: see "Update a dependency" in CONTRIBUTING.md.
  - dependency-name: k8s.io/*
  - dependency-name: github.com/k3s-io/*
  - dependency-name: sigs.k8s.io/*
    update-types: ['version-update:semver-major', 'version-update:semver-minor']
  - dependency-name: go.etcd.io/*
    update-types: ['version-update:semver-major', 'version-update:semver-minor']
- package-ecosystem: gomod
  directories: [/tools, /tools/lint, /tools/registry, /tools/s3, /tools/sbom, /tools/vuln]
  schedule: {interval: monthly}
  cooldown: {default-days: 7}
  commit-message: {prefix: build}
  # go.mod marks the module of a tool as indirect.
  allow:
  - dependency-type: all
  groups:
    tools: {patterns: ['*']}
- package-ecosystem: npm
  directories: [/docs, /test/ui]
  schedule: {interval: monthly}
  cooldown: {default-days: 7}
  commit-message: {prefix: build}
  groups:
    npm: {patterns: ['*']}
# The workflows name each action by its commit. Dependabot changes the commit and the version in the comment.
- package-ecosystem: github-actions
  directory: /
  schedule: {interval: monthly}
  cooldown: {default-days: 7}
  commit-message: {prefix: build}
  groups:
    actions: {patterns: ['*']}
