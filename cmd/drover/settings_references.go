package main

import "github.com/spf13/pflag"

func (s *settings) addReferencesTo(f *pflag.FlagSet) {
	f.BoolVar(&s.webhooks.CrossNamespaceReferences, "allow-cross-namespace-references", false,
		"Allow specs to reference Secrets and ConfigMaps in other namespaces. Every user who can create a cluster can then read them. Both providers render bootstrap data, and need the same setting.")
}
