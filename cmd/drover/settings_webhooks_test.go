package main

import "testing"

func TestNamesOfTheCertificateFiles(t *testing.T) {
	o, err := parse("--webhook-cert-name=server.pem", "--webhook-key-name=key.pem")
	if err != nil || o.Webhooks.CertName != "server.pem" || o.Webhooks.KeyName != "key.pem" {
		t.Errorf("%+v: %v", o.Webhooks, err)
	}
}
