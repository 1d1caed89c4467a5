package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// readCRDs adds the CRDs of the product and of the laboratory.
func (s surface) readCRDs(_ context.Context, t tree) error {
	for _, folder := range []string{"config/crd/bases", "lab/api/crds"} {
		entries, err := os.ReadDir(t.path(folder))
		if err != nil {
			return err
		}
		for _, entry := range entries {
			if filepath.Ext(entry.Name()) != ".yaml" {
				continue
			}
			content, err := os.ReadFile(t.path(folder, entry.Name()))
			if err != nil {
				return err
			}
			var crd apiextensionsv1.CustomResourceDefinition
			if err := yaml.Unmarshal(content, &crd); err != nil {
				return fmt.Errorf("failed to parse %s: %w", entry.Name(), err)
			}
			if crd.Kind == "CustomResourceDefinition" {
				s.addCRD(&crd)
			}
		}
	}
	return nil
}

func (s surface) addCRD(crd *apiextensionsv1.CustomResourceDefinition) {
	names := crd.Spec.Names
	s.add("crd %s name %s", names.Kind, crd.Name)
	for _, name := range names.ShortNames {
		s.add("crd %s short name %s", names.Kind, name)
	}
	for _, name := range names.Categories {
		s.add("crd %s category %s", names.Kind, name)
	}
	for _, v := range crd.Spec.Versions {
		if !v.Served {
			continue
		}
		version := names.Kind + "/" + v.Name
		for _, column := range v.AdditionalPrinterColumns {
			s.add("crd %s column %s", version, column.Name)
		}
		if v.Subresources != nil && v.Subresources.Status != nil {
			s.add("crd %s subresource status", version)
		}
		if v.Subresources != nil && v.Subresources.Scale != nil {
			s.add("crd %s subresource scale", version)
		}
		for name, field := range v.Schema.OpenAPIV3Schema.Properties {
			s.addField(version+" ."+name, &field)
		}
	}
}

func (s surface) addField(path string, field *apiextensionsv1.JSONSchemaProps) {
	switch {
	case field.XIntOrString:
		s.add("crd %s int-or-string", path)
	case field.Type == "":
		s.add("crd %s any", path)
	default:
		s.add("crd %s %s", path, field.Type)
	}
	for _, value := range field.Enum {
		s.add("crd %s = %s", path, value.Raw)
	}
	for name, child := range field.Properties {
		s.addField(path+"."+name, &child)
	}
	if field.Items != nil && field.Items.Schema != nil {
		s.addField(path+"[]", field.Items.Schema)
	}
	if field.AdditionalProperties != nil && field.AdditionalProperties.Schema != nil {
		s.addField(path+"{}", field.AdditionalProperties.Schema)
	}
}
