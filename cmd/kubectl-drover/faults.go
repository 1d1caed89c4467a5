package main

import (
	"fmt"

	"github.com/spf13/pflag"

	"github.com/drover-project/drover/internal/sim/environment"
)

// faults are the values of the flags for each Fault.
type faults environment.Budget

// add adds the flags with a default value. A fault that is a part of another one has the
// default 0, so that the flag of the whole is a limit for all parts.
func (f *faults) add(flags *pflag.FlagSet, number uint8) {
	for fault := range environment.NumFaults {
		value := number
		if fault.IsPart() {
			value = 0
		}
		flags.Uint8Var(&f[fault], fault.String(), value, fault.Usage())
	}
	addPreviousFlags(flags, previousFaultFlags)
}

// budget returns the Budget. The error names a flag with more than the maximum.
func (f *faults) budget(most uint8) (environment.Budget, error) {
	for fault := range environment.NumFaults {
		if f[fault] > most {
			return environment.Budget{}, fmt.Errorf("--%s %d: choose at most %d", fault, f[fault], most)
		}
	}
	return environment.Budget(*f), nil
}
