internal import KubeTypes

/// The numbers of pods between which a Deployment must stay during a rollout.
struct RolloutBounds: Equatable {
  let replicas: Int
  let isRolling: Bool
  /// `replicas` plus `maxSurge`.
  let maxTotal: Int
  /// `replicas` minus `maxUnavailable`.
  let minAvailable: Int

  init(_ spec: DeploymentSpec) {
    replicas = max(0, spec.replicas ?? 1)
    isRolling = spec.strategy.type != "Recreate"
    guard isRolling else {
      (maxTotal, minAvailable) = (replicas, replicas)
      return
    }
    let limits = spec.strategy.rollingUpdate
    let surge = max(0, limits?.maxSurge?.scaled(to: replicas, roundingUp: true) ?? 0)
    let unavailable = max(0, limits?.maxUnavailable?.scaled(to: replicas, roundingUp: false) ?? 0)
    maxTotal = min(replicas + surge, Int(Int32.max))
    // Rounding can make both zero, and nothing could move then.
    minAvailable = max(0, replicas - (surge == 0 && unavailable == 0 ? 1 : unavailable))
  }
}
