package release

const (
	nginxChart   = "rke2-ingress-nginx"
	traefikChart = "rke2-traefik"
	gatewayChart = "rke2-gateway-api-crd"

	ingressField = "serverConfig.ingressController"
	disableField = "serverConfig.disableComponents.pluginComponents"

	sourceOfDefault = "rancher/rke2: pkg/bootstrap, getDefaultIngressClassFromCharts, and issue 10554"
	ifNginx         = "if the cluster runs ingress-nginx, as by default before 1.36"
)

//nolint:funlen // a table
func chartChanges() []Change {
	runsNginx := has(HelmCharts, "^"+nginxChart+"$")
	noNginx, noTraefik := lists("disable", nginxChart), lists("disable", traefikChart)
	const installsTraefik = "RKE2 1.36 and later find no ingress chart and install Traefik, as the default class and on the ports 80 and 443 of the hosts"
	const chooseIngress = "set serverConfig.ingressController: [none], or [traefik]"
	rows := []Change{
		{
			Since: Start{{32, 2, 0}}, AtUpgrade: true, When: []Condition{lists(ingress, "traefik")},
			Problem: "Traefik 3 replaces Traefik 2", Advice: "check your rules and chart values against Traefik's migration guide",
			Source: "rancher/rke2: charts/chart_versions.yaml",
		},
		{
			Since: minor(36), When: []Condition{noNginx}, Unless: []Condition{isSet(ingress), noTraefik}, Effect: Disrupts,
			Problem: "with " + nginxChart + " disabled, " + installsTraefik, Advice: chooseIngress, Source: sourceOfDefault,
		},
		{
			Since: minor(36), AtUpgrade: true, Effect: Disrupts, Field: ingressField,
			Unless:  []Condition{isSet(ingress), noNginx, noTraefik, has(HelmCharts, "^("+nginxChart+"|"+traefikChart+")$")},
			Problem: "in a cluster without an ingress controller, " + installsTraefik, Advice: chooseIngress, Source: sourceOfDefault,
		},
		{
			Since: minor(36), Until: minor(37), When: []Condition{has(ingress, ",")}, Effect: Disrupts,
			Problem: "RKE2 1.36 does not split ingress-controller at commas, and removes both ingress controllers",
			Advice:  "write the value as a list", Source: "rancher/rke2: pkg/bootstrap, updateManifests, and pull request 11194",
		},
		{
			Since: minor(36), AtUpgrade: true, Field: "agentConfig.airGapped", If: ifNginx,
			When: []Condition{runsNginx, has(AirGapped, "true")}, Unless: []Condition{noNginx, has(ingress, "^(none|traefik)$")},
			Problem: "the archives rke2-images and rke2-images-core of RKE2 1.36 lack the images of ingress-nginx",
			Advice:  "also provide rke2-images-ingress-nginx, or put the images into your registry",
			Source:  "rancher/rke2: scripts/build-images, and docs/adrs/012",
		},
		{
			Since: minor(37), Until: minor(38), AtUpgrade: true, Field: ingressField, If: ifNginx,
			When: []Condition{runsNginx}, Unless: []Condition{isSet(ingress), noNginx},
			Problem: "RKE2 1.37 supports ingress-nginx only beside Traefik, and 1.38 is to remove it",
			Advice:  "set serverConfig.ingressController: [traefik, ingress-nginx], and migrate to Traefik",
			Source:  "rancher/rke2: docs/adrs/012, pull request 11156, and the release notes of 1.37",
		},
		{
			Since: minor(38), AtUpgrade: true, Effect: Disrupts, Field: ingressField, If: ifNginx,
			When: []Condition{runsNginx}, Unless: []Condition{isSet(ingress), noNginx},
			Problem: "RKE2 1.38 is to remove ingress-nginx", Advice: "migrate to Traefik first, and set serverConfig.ingressController: [traefik]",
			Source: "rancher/rke2: docs/adrs/012",
		},
		{
			Since: minor(37), Field: disableField,
			When: []Condition{has(ForeignCRDs, `^(backendtlspolicies|gatewayclasses|gateways|grpcroutes|httproutes|listenersets|referencegrants|`+
				`tcproutes|tlsroutes|udproutes)\.gateway\.networking\.k8s\.io$`)},
			Unless:  []Condition{lists("disable", gatewayChart)},
			Problem: "the chart " + gatewayChart + " of RKE2 1.37 takes over and overwrites the CRDs of the Gateway API",
			Advice:  "to keep your own CRDs, add " + gatewayChart + " to " + disableField + " before the upgrade",
			Source:  "rancher/rke2: docs/adrs/011, and pull request 11136",
		},
		{
			Since: minor(37), AtUpgrade: true, Field: disableField,
			Unless:  []Condition{lists("disable", "rke2-security-responder"), has(HelmCharts, "^rke2-security-responder$"), has(AirGapped, "true")},
			Problem: "the chart rke2-security-responder of RKE2 1.37 regularly sends data about the cluster to Rancher",
			Advice:  "if you do not want that, add rke2-security-responder to " + disableField,
			Source:  "rancher/rke2: docs/adrs/010, and charts/chart_versions.yaml",
		},
	}
	for i := range rows {
		rows[i].Area = Charts
		rows[i].Servers = true
	}
	return rows
}
