apiVersion: apps/v1
kind: Deployment
metadata:
  name: controller-manager
  namespace: system
  labels:
    control-plane: controller-manager
spec:
  replicas: 1
  selector:
    matchLabels:
      control-plane: controller-manager
  template:
    metadata:
      labels:
        control-plane: controller-manager
      annotations:
        kubectl.kubernetes.io/default-container: manager
    spec:
      serviceAccountName: manager
      terminationGracePeriodSeconds: 10
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      tolerations:
      - key: node-role.kubernetes.io/control-plane
        effect: NoSchedule
      - key: node-role.kubernetes.io/master
        effect: NoSchedule
      containers:
      - name: manager
        image: ghcr.io/drover-project/drover:dev
        command: [/manager]
        # The arguments of the provider come first (bootstrap/, control-plane/). The variables
        # are those of clusterctl.
        args:
        - --leader-elect
        - --diagnostics-address=${CAPRKE2_DIAGNOSTICS_ADDRESS:=:8443}
        - --insecure-diagnostics=${CAPRKE2_INSECURE_DIAGNOSTICS:=false}
        - --v=${CAPRKE2_DEBUG_LEVEL:=0}
        - --concurrency=${CONCURRENCY_NUMBER:=10}
        - --feature-gates=MachinePool=${EXP_MACHINE_POOL:=true},ClusterTopology=${CLUSTER_TOPOLOGY:=true}
        env:
        # If you set a memory limit, the manager collects garbage more often before it
        # reaches the limit. Without a limit, this is the memory of the node.
        - name: GOMEMLIMIT
          valueFrom:
            resourceFieldRef:
              resource: limits.memory
              # Without a divisor the API server stores "0", which Argo CD reports as a difference.
              divisor: "1"
        # With these three variables, the manager detects the cluster that it
        # runs in, and connects to that cluster internally.
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        - name: POD_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.name
        - name: POD_UID
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.uid
        ports:
        - name: webhook
          containerPort: 9443
        - name: healthz
          containerPort: 9440
        - name: metrics
          containerPort: 8443
        readinessProbe:
          httpGet:
            path: /readyz
            port: healthz
          # The API server can read objects in an older storage version only if this
          # manager converts them.
          periodSeconds: 2
        livenessProbe:
          httpGet:
            path: /healthz
            port: healthz
        resources:
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          privileged: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        terminationMessagePolicy: FallbackToLogsOnError
