# A patch of Argo CD's ConfigMap, with health checks for RKE2ControlPlanes and RKE2Rotations. See docs/operate/gitops.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
  resource.customizations.health.controlplane.cluster.x-k8s.io_RKE2ControlPlane: |
    local status = obj.status or {}
    local conditions = {}
    -- v1beta1 keeps the conditions of v1beta2 in a field of their own.
    for _, c in ipairs((status.v1beta2 or status).conditions or {}) do
      conditions[c.type] = c
    end

    local function isTrue(name)
      return conditions[name] ~= nil and conditions[name].status == "True"
    end

    local function health(value, name)
      return { status = value, message = conditions[name].message or "" }
    end

    if obj.metadata.deletionTimestamp ~= nil then
      return { status = "Progressing", message = "The control plane is being deleted" }
    end
    if isTrue("Paused") then
      return health("Suspended", "Paused")
    end
    if status.observedGeneration ~= obj.metadata.generation or conditions.Reconciling == nil then
      return { status = "Progressing", message = "Drover has not observed the current spec yet" }
    end
    if isTrue("Stalled") then
      return health("Degraded", "Stalled")
    end
    if isTrue("Reconciling") and conditions.Reconciling.reason == "Held" then
      return health("Suspended", "Reconciling")
    end
    if isTrue("Reconciling") then
      return health("Progressing", "Reconciling")
    end
    return { status = "Healthy", message = "All servers are up-to-date and healthy" }
  resource.customizations.health.controlplane.cluster.x-k8s.io_RKE2Rotation: |
    local health = { status = "Progressing", message = "Drover has not observed the rotation yet" }
    for _, c in ipairs((obj.status or {}).conditions or {}) do
      if c.type == "Completed" and c.status == "True" then
        return { status = "Healthy", message = "The rotation is completed" }
      elseif c.type == "Stalled" and c.status == "True" then
        return { status = "Degraded", message = c.message or "" }
      elseif c.type == "Reconciling" then
        health.message = c.message or ""
      end
    end
    return health
