package main

import (
	"fmt"
	"strconv"

	"github.com/spf13/pflag"
)

// addOtherSpellings lets a command take the name that another command has for the same flag.
func addOtherSpellings(flags *pflag.FlagSet) {
	for _, s := range []struct {
		name, other string
		isOpposite  bool
	}{{"wait", "no-wait", true}, {"no-wait", "wait", true}, {"dry-run", "verify-only", false}, {"verify-only", "dry-run", false}} {
		own := flags.Lookup(s.name)
		if own == nil || flags.Lookup(s.other) != nil {
			continue
		}
		value := own.Value
		if s.isOpposite {
			value = opposite{value}
		}
		addSecondName(flags, own, s.other, value)
	}
}

// opposite is the negation of the value of a boolean flag.
type opposite struct{ pflag.Value }

// Set implements pflag.Value.
func (o opposite) Set(text string) error {
	value, err := strconv.ParseBool(text)
	if err != nil {
		return err
	}
	return o.Value.Set(strconv.FormatBool(!value))
}

// String implements pflag.Value.
func (o opposite) String() string { return strconv.FormatBool(o.Value.String() != "true") }

// addSecondName adds a hidden flag whose value sets that of another flag.
func addSecondName(flags *pflag.FlagSet, first *pflag.Flag, name string, value pflag.Value) *pflag.Flag {
	second := &pflag.Flag{
		Name: name, Usage: first.Usage, DefValue: value.String(), NoOptDefVal: first.NoOptDefVal, Value: sharedValue{value, first}, Hidden: true,
	}
	first.Value = sharedValue{first.Value, second}
	flags.AddFlag(second)
	return second
}

// sharedValue is the value of a flag that has a second name.
type sharedValue struct {
	pflag.Value
	other *pflag.Flag
}

// Set implements pflag.Value, and refuses to overwrite what the other name has set.
func (v sharedValue) Set(text string) error {
	before := v.other.Value.String()
	if err := v.Value.Set(text); err != nil {
		return err
	}
	if v.other.Changed && v.other.Value.String() != before {
		return fmt.Errorf("--%s=%s is the same flag with another value: give only one of the two", v.other.Name, before)
	}
	return nil
}

// IsBoolFlag lets the help show no default for a boolean flag that is off.
func (v sharedValue) IsBoolFlag() bool { return v.Type() == "bool" }
