# Linters for the five modules with Go code: the root, api, lab, tools and tools/registry. Run by `make lint`.
version: "2"
run:
  build-tags: [chart, history, host, recipes, release, ui]
linters:
  default: none
  enable:
    - bodyclose
    - copyloopvar
    - depguard
    - dupword
    - errcheck
    - errorlint
    - exhaustive
    - funlen
    - gocritic
    - govet
    - ineffassign
    - misspell
    - nilerr
    - noctx
    - nolintlint
    - revive
    - staticcheck
    - unconvert
    - unparam
    - unused
    - usestdlibvars
    - wastedassign
  settings:
    depguard:
      rules:
        no-grab-bags:
          deny:
            - pkg: github.com/pkg/errors
              desc: use fmt.Errorf with %w
            - pkg: math/rand$
              desc: use math/rand/v2, or a generator that is passed in
    exhaustive:
      default-signifies-exhaustive: true
    # A function that is one table or one switch is exempt: mark it with "//nolint:funlen // a table".
    funlen:
      lines: 60
      statements: 50
      ignore-comments: true
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: exported
          arguments: [checkPrivateReceivers]
        - name: package-comments
        - name: var-naming
        - name: file-length-limit
          arguments:
            - max: 330
              skipComments: true
              skipBlankLines: true
  exclusions:
    generated: strict
    rules:
      - path: _test\.go
        linters: [exhaustive, funlen, noctx, revive, unparam]
      # The fields that v1beta1 deprecates are what conversion is about.
      - path: (internal/webhook|test)/conversion(test)?/
        linters: [staticcheck]
        text: "SA1019: .*(InfrastructureRef|NodeDrainTimeout) is deprecated"
      # Its conditions and references are part of v1beta1 here.
      - linters: [staticcheck]
        text: 'SA1019: sigs.k8s.io/cluster-api/api/core/v1beta1 is deprecated'
formatters:
  enable: [gofmt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/drover-project/drover]
