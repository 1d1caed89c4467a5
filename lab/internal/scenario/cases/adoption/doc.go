// Package adoption has the scenario in which Drover adopts clusters of CAPRKE2.
package adoption
