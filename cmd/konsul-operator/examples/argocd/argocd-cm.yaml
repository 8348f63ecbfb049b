# Health of all five konsul.io kinds. Merge this into Argo CD's ConfigMap; the patch replaces an
# existing resource.customizations value:
#   kubectl -n argocd patch configmap argocd-cm --patch-file argocd-cm.yaml
data:
  resource.customizations: |
    konsul.io/*:
      health.lua: |
        local waiting = {status = "Progressing", message = "Waiting for the Konsul operator"}
        if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
          return waiting
        end
        local health = {Ready = "Healthy", Reconciling = "Progressing", Stalled = "Degraded"}
        for _, condition in ipairs(obj.status.conditions or {}) do
          if condition.status == "True" and health[condition.type] ~= nil then
            return {status = health[condition.type], message = condition.message}
          end
        end
        return waiting
