// Package ui tests the page of `kubectl drover ui` in Chromium, against the real plugin and a real API server. Run
// `make ui-test`.
package ui
