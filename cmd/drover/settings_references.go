package main

import (
	"github.com/spf13/pflag"

	"github.com/drover-project/drover/internal/input/crossnamespace"
)

func (s *settings) addReferencesTo(f *pflag.FlagSet) {
	f.VarPF(&s.webhooks.CrossNamespaceReferences, crossnamespace.Flag, "",
		"Other namespaces in which specs may reference Secrets and ConfigMaps: a list (e.g. =shared,registry), true for all, or false for none. The flag without a value means true. "+
			"Every user who can create a cluster can read all Secrets and ConfigMaps of these namespaces. Both providers render bootstrap data, and need the same setting.",
	).NoOptDefVal = "true"
}
