// Package site has the scenarios of a site without a spare host or a bucket.
package site
