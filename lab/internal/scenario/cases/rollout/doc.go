// Package rollout has the scenarios that replace or scale servers, and those that pause or limit a rollout.
package rollout
