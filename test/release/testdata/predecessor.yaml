# Objects with the names that CAPRKE2 uses for a provider. The content is the least that shows a mixture with Drover's objects.
apiVersion: v1
kind: Namespace
metadata: {name: "${P}system"}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: "${P}manager"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: "${P}leader-election-role"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: "${P}leader-election-rolebinding"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: "${P}leader-election-role"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "${P}manager-role"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "${P}aggregated-manager-role"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "${P}manager-rolebinding"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "${P}manager-role"}
---
apiVersion: v1
kind: Service
metadata: {name: "${P}webhook-service"}
spec:
  ports: [{port: 443, targetPort: other}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: "${P}controller-manager"}
spec:
  selector:
    matchLabels: {control-plane: controller-manager, cluster.x-k8s.io/provider: "${LABEL}"}
  template:
    metadata:
      labels: {control-plane: controller-manager, cluster.x-k8s.io/provider: "${LABEL}"}
    spec:
      containers: [{name: manager, image: "example.com/cluster-api-provider-rke2:v0.25.0"}]
      volumes: [{name: other, secret: {secretName: "${SECRET}"}}]
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: "${P}selfsigned-issuer"}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: "${P}serving-cert"}
spec: {secretName: "${SECRET}"}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: ${P}mutating-webhook-configuration
  annotations: {cert-manager.io/inject-ca-from: "${P}system/${P}serving-cert"}
webhooks:
- name: other.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {service: {namespace: "${P}system", name: "${P}webhook-service"}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: ${P}validating-webhook-configuration
  annotations: {cert-manager.io/inject-ca-from: "${P}system/${P}serving-cert"}
webhooks:
- name: other.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {service: {namespace: "${P}system", name: "${P}webhook-service"}}
