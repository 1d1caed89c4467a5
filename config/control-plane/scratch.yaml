# Snapshots are read completely before a restore. The folder needs room for two copies.
- op: add
  path: /spec/template/spec/containers/0/volumeMounts
  value:
  - name: scratch
    mountPath: /scratch
- op: add
  path: /spec/template/spec/volumes
  value:
  - name: scratch
    # The manager keeps to --scratch-limit. This limit must be higher, because the kubelet evicts a pod that exceeds it.
    emptyDir:
      sizeLimit: 42Gi
