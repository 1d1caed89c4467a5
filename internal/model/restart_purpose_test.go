package model_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"reflect"
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/model"
)

// declaredPurposes reads the source, because a constant without a row is not in the table.
func declaredPurposes(t *testing.T) []model.RestartPurpose {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "restart_purpose.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	var out []model.RestartPurpose
	for _, d := range file.Decls {
		if block, ok := d.(*ast.GenDecl); ok && block.Tok == token.CONST && out == nil {
			for i := range block.Specs {
				out = append(out, model.RestartPurpose(i))
			}
		}
	}
	if !slices.Contains(out, model.ForRenewal) {
		t.Fatalf("the first constants are not the purposes: %v", out)
	}
	return out
}

func TestEachPurposeHasAFullRow(t *testing.T) {
	for _, p := range declaredPurposes(t) {
		row := p.Traits()
		for field, value := range reflect.ValueOf(row).Fields() {
			isNeeded := p.ComesAfterChanges() || !slices.Contains([]string{"Verb", "Reason", "Withdrawal"}, field.Name)
			if value.Kind() == reflect.String && value.IsZero() == isNeeded {
				t.Errorf("purpose %d (%s) has the %s %q", p, row.Name, field.Name, value)
			}
		}
		if row.FollowsSpec && !row.FollowsSchedule {
			t.Errorf("%s follows the spec, so the rules of a rollout make it wait for the schedule", row.Name)
		}
		if !row.MayBeRemediated && row.Verb == "" {
			t.Errorf("%s lacks the verb for a host that does not return", row.Name)
		}
		var back model.RestartPurpose
		if text, _ := p.MarshalText(); back.UnmarshalText(text) != nil || back != p {
			t.Errorf("purpose %d is written as %q, and read as %d", p, text, back)
		}
	}
	if err := new(model.RestartPurpose).UnmarshalText([]byte("whim")); err == nil {
		t.Error("an unknown purpose is accepted")
	}
}
