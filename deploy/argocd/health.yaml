# Teaches Argo CD the health of five kinds, by the conditions that each has:
#   kubectl patch configmap argocd-cm -n argocd --patch-file deploy/argocd/health.yaml
data:
  resource.customizations.health.wso2.com_API: &health |
    -- Health of API, SharedGateway, TargetEndpoint, Security and RateLimiting, from the conditions that each of them has.
    local health = { status = "Progressing", message = "the operator has not looked at it yet" }
    if obj.status == nil or obj.status.conditions == nil then
      return health
    end
    if obj.status.observedGeneration ~= obj.metadata.generation then
      -- While a reconcile keeps failing, only Reconciling or Stalled is about the current generation.
      for _, condition in ipairs(obj.status.conditions) do
        if condition.reason == "Retrying" and condition.observedGeneration == obj.metadata.generation then
          health.status = condition.type == "Stalled" and "Degraded" or "Progressing"
          health.message = condition.message
        end
      end
      return health
    end
    local reconciling = nil
    for _, condition in ipairs(obj.status.conditions) do
      if condition.type == "Stalled" and condition.status == "True" then
        return { status = "Degraded", message = condition.message }
      end
      if condition.type == "Reconciling" and condition.status == "True" then
        reconciling = condition
      end
    end
    for _, condition in ipairs(obj.status.conditions) do
      if condition.type == "Ready" then
        health.message = condition.message
        if condition.status == "True" and reconciling ~= nil then
          health.message = reconciling.message
        elseif condition.status == "True" then
          health.status = "Healthy"
        end
      end
    end
    -- Even a healthy object can have a problem, such as a misspelt backend or a rollback.
    health.message = obj.status.problem or health.message
    return health
  resource.customizations.health.wso2.com_SharedGateway: *health
  resource.customizations.health.wso2.com_TargetEndpoint: *health
  resource.customizations.health.wso2.com_Security: *health
  resource.customizations.health.wso2.com_RateLimiting: *health
