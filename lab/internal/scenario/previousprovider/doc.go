// Package previousprovider creates a cluster the way CAPRKE2 does, on which the machines of the lab boot. The
// package plays CAPRKE2's part beside Cluster API, and then stops, as if the Deployment of CAPRKE2 had been deleted.
//
// Package caprke2 describes the objects. This package adds the order of the steps and the bootstrap data. Only the
// settings that scenarios use are supported, and others are refused.
package previousprovider
