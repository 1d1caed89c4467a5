// Package rotation has the scenarios that rotate certificates, encryption keys and tokens, and that restore a snapshot
// afterwards.
package rotation
