// Package reference generates pages of the manual from the code, and the table of keys for admission. TestReference
// compares each file with what the code says, and writes the file if the flag -rewrite is set, as in `make generate`.
//
// The pages take their texts from tables of the product, the first paragraph of doc comments, the help of metrics, and the alerts.
package reference
